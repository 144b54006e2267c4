using System.Text.Json;
using OrleansMl.Contracts.Serving.Events;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>Topics and learners.</summary>
internal static class EventOperations
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public static async Task<Operation[]> PublishAsync(MatrixSilo silo)
    {
        const string Topic = "bookings";
        await silo.Client.Topics.PutAsync(Topic);
        await FillAsync(silo, Topic);
        var grain = silo.RemoteGrains.GetGrain<ITopicGrain>(Topic);
        Way[] others =
        [
            silo.Callers.Send(HttpMethod.Post, $"api/v1/topics/{Topic}/events", rows => new
            {
                events = rows.Select(row => new { id = row.Id, data = row }),
            }),
            silo.Callers.Oml(rows =>
                [
                    "topic",
                    "publish",
                    Topic,
                    "--file",
                    silo.Write(
                        rows.Select(row =>
                            JsonSerializer.Serialize(new { id = row.Id, data = row })
                        ),
                        "jsonl"
                    ),
                ]
            ),
        ];
        return
        [
            new(
                "publish",
                Operation.One,
                [
                    .. silo.Callers.Typed(ml =>
                    {
                        var topic = ml.Topic<Booking>(Topic);
                        return rows => topic.PublishAsync(rows[0], rows[0].Id);
                    }),
                    .. others,
                ]
            ),
            new(
                "publish",
                [100],
                [
                    Way.Of(Callers.Grains, rows =>
                        grain.PublishAsync(
                            Array.ConvertAll(rows, row => new EventMessage
                            {
                                Id = row.Id,
                                Data = JsonSerializer.SerializeToUtf8Bytes(row),
                            }),
                            CancellationToken.None
                        )
                    ),
                    Way.Of(Callers.Http, rows => SendAsync(silo, Topic, rows)),
                    .. others,
                ]
            ),
        ];
    }

    public static async Task<Operation[]> LearnAsync(MatrixSilo silo)
    {
        const string Model = "shared";
        const string Topic = "stays";
        const string Name = "personal";
        await PredictionOperations.TrainAsync(silo.Ml, Model, PredictionOperations.Options);
        var learner = silo.Ml.Learner<Booking>(Topic, Name);
        await learner.CreateAsync(
            new()
            {
                Model = Model,
                Online = new() { PerKey = nameof(Booking.Guest) },
            }
        );
        await FillAsync(silo, Topic);
        await CatchUpAsync();

        const string InPython = $"client.get_learner('{Topic}', '{Name}')";
        return
        [
            new(
                "learn per key",
                Operation.One,
                [
                    .. silo.Callers.Typed(ml =>
                    {
                        var own = ml.Learner<Booking>(Topic, Name);
                        return rows => own.ForKey(rows[0].Guest).LearnAsync(rows[0], rows[0].Id);
                    }),
                    silo.Callers.Python($"{InPython}.learn(row['Guest'], row)"),
                ]
            ),
            new(
                "learn per key",
                [100],
                [
                    Way.Of(Callers.Http, rows => SendAsync(silo, Topic, rows)),
                    silo.Callers.Python($"{InPython}.publish(rows)"),
                ]
            )
            {
                After = CatchUpAsync,
            },
            new(
                "predict for a key",
                Operation.OneAndMany,
                [
                    .. silo.Callers.Typed(ml =>
                    {
                        var own = ml.Learner<Booking>(Topic, Name);
                        return rows => own.ForKey(rows[0].Guest).PredictManyAsync(rows);
                    }),
                    silo.Callers.Python($"{InPython}.predict(row['Guest'], rows)"),
                ]
            )
            {
                Before = rows =>
                {
                    // All rows of a call are those of its key.
                    for (var i = 1; i < rows.Length; i++)
                        rows[i] = rows[i] with { Guest = rows[0].Guest };
                    return Task.CompletedTask;
                },
            },
        ];

        async Task CatchUpAsync()
        {
            do
            {
                await Task.Delay(PollInterval, TimeProvider.System);
            } while ((await learner.GetStatusAsync()).Lag > 0);
        }
    }

    private static async Task FillAsync(MatrixSilo silo, string topic)
    {
        foreach (var rows in silo.DrawState())
            await SendAsync(silo, topic, rows);
    }

    private static Task<IReadOnlyList<EventReceipt>> SendAsync(
        MatrixSilo silo,
        string topic,
        Booking[] rows
    ) =>
        silo.Client.Topics.PublishAsync(
            topic,
            Array.ConvertAll(rows, row => new EventRequest
            {
                Id = row.Id,
                Data = JsonSerializer.SerializeToElement(row),
            })
        );
}
