-- Only reads in the tablespace cold are delayed. The index is elsewhere, because it would fit into the page cache.
begin;
create table accounts(account text collate "C", cents bigint not null default 0, details text default ':details')
  with (fillfactor = 90) tablespace cold;
copy accounts(account) from program 'seq :first :last | sed s/^/account-/' (freeze);
alter table accounts add primary key (account);
commit;
create table ids(id uuid primary key, booked timestamptz not null, number bigserial);
create table outbox(number bigint, id uuid, source text, target text, cents bigint, purpose text);

-- As in payments.sql, without the trail.
create function transfer(request uuid, payer text, payee text, amount bigint, reason text) returns bigint
language plpgsql as $$
declare
  entry bigint;
  change bigint := case when payer < payee then -amount else amount end;
begin
  insert into ids values (request, now()) on conflict do nothing returning number into entry;
  if not found then
    return (select number from ids where id = request);
  end if;
  insert into outbox values (entry, request, payer, payee, amount, reason);
  update accounts set cents = cents + change where account = least(payer, payee);
  update accounts set cents = cents - change where account = greatest(payer, payee);
  return entry;
end $$;
