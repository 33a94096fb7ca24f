// Which lessons are solved. A class keeps its students' results, and outside one the browser remembers them.
import { loadSetting, saveSetting } from './settings.js';

const solvedLessonsSetting = 'swarmlab-solved';

/** @param {string} id */
export const lessonNameOf = id => id.replace(/(\.ko)?(\.lab)?\.md$/, '');

export const rememberedSolvedLessons = () => loadSetting(solvedLessonsSetting)?.split('\n') ?? [];

/** @param {string} id */
export function rememberSolvedLesson(id) {
  saveSetting(solvedLessonsSetting, [...new Set([...rememberedSolvedLessons(), lessonNameOf(id)])].join('\n'));
}
