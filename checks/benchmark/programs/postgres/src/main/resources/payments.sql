-- The free space lets an update stay in its page, where it changes no index.
create table balances(account text collate "C" primary key, cents bigint not null) with (fillfactor = 80);
create table ids(id uuid primary key, booked timestamptz not null, number bigserial);
create table trail(number bigint primary key, id uuid, source text, target text, cents bigint, purpose text);
create table outbox(like trail);

-- Does everything but move the money. Returns null for a known id.
create function enter(request uuid, payer text, payee text, amount bigint, reason text) returns bigint
language plpgsql as $$
declare
  entry bigint;
begin
  insert into ids values (request, now()) on conflict do nothing returning number into entry;
  if found then
    insert into trail values (entry, request, payer, payee, amount, reason);
    insert into outbox values (entry, request, payer, payee, amount, reason);
  end if;
  return entry;
end $$;

-- Both procedures update the balances last and in the order of the accounts: locks are short, and never deadlock.
create function transfer(request uuid, payer text, payee text, amount bigint, reason text) returns bigint
language plpgsql as $$
declare
  entry bigint := enter(request, payer, payee, amount, reason);
  change bigint := case when payer < payee then -amount else amount end;
begin
  if entry is null then
    return (select number from ids where id = request);
  end if;
  update balances set cents = cents + change where account = least(payer, payee);
  update balances set cents = cents - change where account = greatest(payer, payee);
  return entry;
end $$;

create function transfer_all(requests uuid[], payers text[], payees text[], amounts bigint[], reasons text[])
returns setof bigint language plpgsql as $$
declare
  entry bigint;
  accounts text[];
  changes bigint[];
  posting record;
begin
  for i in 1 .. cardinality(requests) loop
    entry := enter(requests[i], payers[i], payees[i], amounts[i], reasons[i]);
    if entry is null then
      select number into entry from ids where id = requests[i];
    else
      accounts := accounts || array[payers[i], payees[i]];
      changes := changes || array[-amounts[i], amounts[i]];
    end if;
    return next entry;
  end loop;
  for posting in select * from unnest(accounts, changes) as postings(account, change) order by account loop
    update balances set cents = cents + posting.change where account = posting.account;
  end loop;
end $$;
