// Drop-down menus. An open menu is not part of any view, and `patch` leaves it alone, so a redraw does not close it.
import { el } from './dom.js';
import { iconButton } from './icons.js';

const menuMarginPixels = 4;
let openMenuLabel = null;

// Returns a button that opens a menu. `getGroups` returns lists of items, between which the menu draws lines.
// An item is { label, run, hint, isDanger }; false items are left out. `label` must be unique on the page.
export function menuButton(label, getGroups, iconName = 'more') {
  const open = event => {
    event.preventDefault();
    const button = event.currentTarget;
    if (button.popoverTargetElement) button.popoverTargetElement.hidePopover();
    else showMenu(button, label, getGroups());
  };
  const isOpen = openMenuLabel === label;
  return iconButton(iconName, label, open, {
    'aria-haspopup': 'menu', 'aria-expanded': String(isOpen), popovertarget: isOpen && 'open-menu',
  });
}

function showMenu(button, label, groups) {
  const menu = el('div', {
    id: 'open-menu', class: 'menu', popover: 'auto', role: 'menu', 'aria-label': label, onkeydown: handleMenuKey,
    onbeforetoggle: ({ newState }) => {
      const isOpen = newState === 'open';
      openMenuLabel = isOpen ? label : null;
      button.setAttribute('aria-expanded', isOpen);
      if (isOpen) button.setAttribute('popovertarget', menu.id);
      else button.removeAttribute('popovertarget');
    },
  }, groups.map(items => items.filter(Boolean)).filter(items => items.length > 0)
    .map((items, index) => [index > 0 && el('hr'), items.map(menuItemView)]));
  document.getElementById(menu.id)?.remove();
  (button.closest('dialog, header, main') ?? document.body).append(menu);
  menu.showPopover();
  positionMenu(menu, button.getBoundingClientRect());
  menu.querySelector('button').focus();
}

function menuItemView({ label, run, hint, isDanger }) {
  const onclick = event => {
    event.currentTarget.parentElement.hidePopover();
    run();
  };
  return el('button', {
    class: ['quiet', isDanger && 'danger'], role: 'menuitem', 'aria-description': hint, onclick,
  }, label, hint && el('small', { 'aria-hidden': true }, hint));
}

function positionMenu(menu, anchor) {
  const top = Math.min(anchor.bottom + menuMarginPixels, innerHeight - menu.offsetHeight - menuMarginPixels);
  menu.style.left = `${Math.max(menuMarginPixels, anchor.right - menu.offsetWidth)}px`;
  menu.style.top = `${top}px`;
}

function handleMenuKey(event) {
  const menu = event.currentTarget;
  const items = [...menu.querySelectorAll('button')];
  const index = items.indexOf(document.activeElement);
  const next = { ArrowDown: (index + 1) % items.length, ArrowUp: index - 1, Home: 0, End: -1 }[event.key];
  event.stopPropagation();
  if (event.key === 'Tab') menu.hidePopover();
  if (next === undefined) return;
  event.preventDefault();
  items.at(next).focus();
}
