// Sends a folder or a zip file to a machine of the lab, and downloads files.
import { el } from './dom.js';
import './korean-project.js';
import { t } from './language.js';

// StudentLimits.swift has the same limit.
const largestProject = 32 << 20;
const uploadPartBytes = 1 << 20;
const mostProjectFiles = 5000;
// StudentProject.swift has the same list.
const ignoredProjectNames = new Set([
  '.git', '.venv', 'node_modules', '__pycache__', '__MACOSX', '.DS_Store', 'Thumbs.db', 'desktop.ini',
]);

/**
 * @typedef {object} UploadReply
 * @property {string} [error]
 * @property {boolean} [conflict]
 * @property {string} [path]
 * @property {number} [count]
 * @property {string[]} [converted]
 * @property {string} [unreadableName]
 * @typedef {(type: 'stage' | 'upload', fields: object) => Promise<UploadReply>} SendUpload
 * @typedef {{ text: string, hasFailed: boolean }} UploadOutcome
 */

/** @param {Uint8Array} bytes */
export const toBase64 = bytes => btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(''));

/**
 * Uploads the files of a chosen folder: all of them, or none.
 * @param {File[]} chosen
 * @param {SendUpload} send
 * @returns {Promise<UploadOutcome>}
 */
export async function uploadFolder(chosen, send) {
  const name = chosen[0].webkitRelativePath.split('/')[0];
  // The packages of Python's virtual environments, whatever those are called.
  const packageFolders = chosen.filter(file => file.name === 'pyvenv.cfg')
    .flatMap(file => ['lib/', 'lib64/', 'Lib/'].map(folder => file.webkitRelativePath.slice(0, -file.name.length) + folder));
  const kept = chosen.filter(({ webkitRelativePath: path }) =>
    !path.split('/').some(part => ignoredProjectNames.has(part)) && !packageFolders.some(folder => path.startsWith(folder)));
  const content = new Blob(kept);
  if (content.size > largestProject || kept.length > mostProjectFiles) {
    return failedUpload(name, t('it has more than 32 MiB or 5,000 files. Leave out data and built files.'));
  }
  return sendProject(name, send, content, { name, files: kept.map(file => ({ path: file.webkitRelativePath, size: file.size })) });
}

/**
 * Uploads a zip file, which the lab unpacks.
 * @param {File} file
 * @param {SendUpload} send
 * @returns {Promise<UploadOutcome>}
 */
export async function uploadZipFile(file, send) {
  if (file.size > largestProject) {
    return failedUpload(file.name, t('it has more than 32 MiB. Upload the folder instead, which leaves out installed packages.'));
  }
  return sendProject(file.name, send, file, { name: file.name.replace(/\.zip$/i, ''), size: file.size });
}

/**
 * @param {Blob} blob
 * @param {string} name
 */
export function offerDownload(blob, name) {
  const href = URL.createObjectURL(new Blob([blob], { type: 'application/octet-stream' }));
  el('a', { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/**
 * @param {string} name
 * @param {SendUpload} send
 * @param {Blob} content
 * @param {object} fields
 * @returns {Promise<UploadOutcome>}
 */
async function sendProject(name, send, content, fields) {
  for (let offset = 0; offset < content.size; offset += uploadPartBytes) {
    const part = await content.slice(offset, offset + uploadPartBytes).arrayBuffer().catch(() => null);
    if (!part) return failedUpload(name, t('the browser cannot read it. Choose it again.'));
    const { error } = await send('stage', { offset, bytes: toBase64(new Uint8Array(part)) });
    if (error) return failedUpload(name, error);
  }
  let reply = await send('upload', fields);
  if (reply.conflict) {
    if (!confirm(t('{path} already exists. Replace the files that have the same names?', reply))) {
      return failedUpload(name, t('{path} was left unchanged.', reply));
    }
    reply = await send('upload', { ...fields, replaces: true });
  }
  if (reply.unreadableName) {
    return failedUpload(name, t('the name {unreadableName} is not in UTF-8. Unpack the zip file, and choose Upload a folder.', reply));
  }
  if (reply.error) return failedUpload(name, reply.error);
  const lines = [t('Uploaded to {path}. Files: {count}.', reply)];
  if (reply.converted?.length) lines.push(t('Converted for Linux: {names}.', { names: reply.converted.join(', ') }));
  return { text: lines.join(' '), hasFailed: false };
}

/**
 * @param {string} name
 * @param {string} reason
 * @returns {UploadOutcome}
 */
function failedUpload(name, reason) {
  return { text: t('{name} was not uploaded: {reason}', { name, reason }), hasFailed: true };
}
