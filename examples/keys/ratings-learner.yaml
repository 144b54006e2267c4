model: ratings
online: { topic: ratings, per_key: user }
