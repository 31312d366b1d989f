import { type Application, python, readdressed } from './application.ts';

export const mqtt: Application = {
  name: 'mqtt',
  packages: ['python3-paho-mqtt'],
  program: python('mqtt_jobs.py'),
  protocol: { plugin: 'rabbitmq_mqtt', port: 1883 },
  remedy: readdressed,
};
