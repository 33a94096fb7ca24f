// What the name of a lesson's file says.

export const isKoreanLesson = id => id.endsWith('.ko.lab.md');

// Its title, behind its number if it has one.
export const lessonLabel = ({ id, title }) => `${id.match(/^\d*/)[0]} ${title}`.trim();
