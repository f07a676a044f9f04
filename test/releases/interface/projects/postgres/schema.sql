create table users (id int primary key, balance int);
create table feed (id int);
