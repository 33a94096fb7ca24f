// The Korean labels of the join page.
import { addKorean } from './language.js';

addKorean({
  'Join the class': '수업 참여',
  'You get a Docker Swarm of your own, here in the browser.': '브라우저에서 나만의 Docker Swarm을 사용합니다.',
  'Continue as {name}': '{name} 님으로 계속하기',
  'Your name': '이름',
  'Your teacher sees your terminal: the commands that you run and their output, and also your answers and progress. Type no real passwords.':
    '선생님이 내 터미널을 볼 수 있습니다. 실행한 명령과 출력, 답과 진도가 보입니다. 실제 비밀번호는 입력하지 마세요.',
  'Join': '참여',
  'Many students are joining at once. It will be your turn in a moment…':
    '많은 학생이 동시에 참여하고 있습니다. 잠시만 기다려 주세요…',
  'Too many students are joining at once. Try again in a moment.':
    '동시에 참여하는 학생이 너무 많습니다. 잠시 뒤에 다시 시도하세요.',
  'This class is closed to new students. Ask your teacher to open it.':
    '참여가 마감되었습니다. 선생님에게 열어 달라고 요청하세요.',
  'This name is taken. Choose another, or ask your teacher for your lab\'s link.':
    '이미 사용 중인 이름입니다. 다른 이름을 쓰거나 선생님에게 내 랩의 링크를 요청하세요.',
  'All {number} seats are taken. Ask your teacher to make room.': '{number}개의 자리가 모두 찼습니다. 선생님에게 문의하세요.',
  'Enter your name.': '이름을 입력하세요.',
  'A name has {number} characters at most.': '이름은 최대 {number}자입니다.',
  'This name has control characters. Type it instead of pasting it.':
    '이름에 제어 문자가 있습니다. 붙여 넣지 말고 직접 입력하세요.',
  'The server does not answer.': '서버가 응답하지 않습니다.',
});
