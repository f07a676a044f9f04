create table payments (id int auto_increment primary key, request varchar(9) unique, amount int not null);
