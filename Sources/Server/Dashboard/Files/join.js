// The form with which a student joins a class. Links to the labs already joined are saved in local storage.
import { byId, el, patch } from './dom.js';
import { delay, requestJSON } from './request.js';

const joinPath = location.pathname.toLowerCase();

function joinedLabs() {
  try {
    return JSON.parse(localStorage.getItem(joinPath)) ?? [];
  } catch {
    return [];
  }
}

async function offerJoinedLabs() {
  const links = [];
  for (const { name, lab } of joinedLabs()) {
    const isRemoved = (await requestJSON(`${lab}about`)).status === 403;
    if (!isRemoved) links.push(el('a', { href: lab }, 'Continue as ', el('bdi', {}, name)));
  }
  patch(byId('joined'), links);
  (byId('joined').firstChild ?? byId('name')).focus();
}

async function join(event) {
  event.preventDefault();
  const name = byId('name').value.trim();
  const known = joinedLabs().findLast(own => own.name.toLowerCase() === name.toLowerCase());
  if (known && (await requestJSON(`${known.lab}about`)).student) return location.assign(known.lab);
  byId('join').disabled = true;
  let answer = await requestJSON(location.pathname, { name });
  for (let tries = 0; answer.status === 429 && tries < 100; tries++) {
    patch(byId('message'), 'Many students are joining at once. It will be your turn in a moment…');
    await delay(1000 + 2000 * Math.random());
    answer = await requestJSON(location.pathname, { name });
  }
  byId('join').disabled = false;
  patch(byId('message'), answer.message);
  if (!answer.lab) return;
  try {
    localStorage.setItem(joinPath, JSON.stringify([...joinedLabs(), answer]));
  } catch {
    // Without storage the lab's key stays in the address bar.
  }
  location.assign(answer.lab);
}

document.documentElement.classList.toggle('dark', matchMedia('(prefers-color-scheme: dark)').matches);
byId('class').className = 'join';
patch(byId('class'),
  el('h1', {}, 'Join the class'),
  el('p', {}, 'You get a Docker Swarm of your own, here in the browser. Your teacher sees your progress and commands.'),
  el('p', { id: 'joined', class: 'panel' }),
  el('form', { class: 'panel', onsubmit: join },
    el('label', { for: 'name' }, 'Your name'),
    el('input', { id: 'name', required: '', autocomplete: 'name', dir: 'auto' }),
    el('button', { id: 'join', class: 'primary' }, 'Join')),
  el('p', { id: 'message', class: 'warn', role: 'alert' }));
// `pageshow` also fires when the student returns with the Back button.
addEventListener('pageshow', offerJoinedLabs);
