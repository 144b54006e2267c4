using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Outcomes;
using OrleansMl.Services.Monitoring;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>Predictions, their outcomes and their explanations.</summary>
internal static class PredictionOperations
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public static TrainingOptions<Booking> Options { get; } =
        new()
        {
            Key = row => row.Id,
            Time = row => row.Booked,
            Ignore = [row => row.Guest],
            TrackOutcomes = false,
        };

    public static TrainingOptions<Booking> WithWindows { get; } =
        Options with
        {
            Windows =
            [
                new(row => row.Guest, TimeSpan.FromDays(7)),
                new(
                    row => row.Guest,
                    TimeSpan.FromDays(90),
                    WindowAggregation.Sum,
                    row => row.Nights
                ),
                new(
                    row => row.Guest,
                    TimeSpan.FromDays(90),
                    WindowAggregation.Mean,
                    row => row.Rate
                ),
            ],
        };

    public static async Task<Operation[]> PlainAsync(MatrixSilo silo)
    {
        const string Model = "plain";
        await TrainAsync(silo.Ml, Model, Options);
        var callers = silo.Callers;
        return
        [
            Predict(silo, "predict", Model, key: null),
            new(
                "explain",
                Operation.One,
                [
                    .. callers.Typed(
                        ml =>
                        {
                            var predictor = Bind(ml, Model);
                            return rows => predictor.ExplainAsync(rows[0]);
                        },
                        withGrpc: true
                    ),
                    callers.Oml(rows =>
                        [
                            "predict",
                            Model,
                            "--file",
                            WriteJson(silo, rows),
                            "--explain",
                            "shapley-sampling",
                        ]
                    ),
                ]
            ),
        ];
    }

    public static async Task<Operation[]> TrackedAsync(MatrixSilo silo)
    {
        const string Model = "tracked";
        var predictor = await TrackAsync(silo, Model, Options, isDurable: null);
        var callers = silo.Callers;
        var retraining = silo.RemoteGrains.GetGrain<IModelRetrainingGrain>(Model);
        var traffic = silo.RemoteGrains.GetGrain<IModelTrafficGrain>(Model);
        var report = new Operation(
            "report outcomes",
            Operation.One,
            [
                .. callers.Typed(ml =>
                {
                    var reporter = Bind(ml, Model);
                    return async rows =>
                    {
                        if (!await reporter.ReportOutcomeByKeyAsync(rows[0].Id, rows[0].Cancelled))
                            throw new InvalidOperationException("An outcome was not accepted.");
                    };
                }),
                callers.Python(
                    $"client.report_outcomes('{Model}', rows, key='Id', label='Cancelled')"
                ),
                callers.Oml(rows =>
                    [
                        "model",
                        "feedback",
                        Model,
                        "--file",
                        silo.Write([
                            "key,label",
                            .. rows.Select(row => $"{row.Id},{LabelOf(row)}"),
                        ]),
                    ]
                ),
            ]
        )
        {
            Before = rows => predictor.PredictManyAsync(rows),
        };
        return
        [
            report,
            report with
            {
                Sizes = [100],
                Ways =
                [
                    Way.Of(Callers.Grains, rows =>
                        traffic.FeedbackAsync(ToOutcomes(rows), CancellationToken.None)
                    ),
                    Way.Of(Callers.Http, rows =>
                        silo.Client.Models.SendFeedbackAsync(Model, ToOutcomes(rows))
                    ),
                    .. report.Ways.TakeLast(2),
                ],
            },
            new(
                "explain a stored prediction",
                Operation.One,
                [
                    .. callers.Typed(ml =>
                    {
                        var explainer = Bind(ml, Model);
                        return rows => explainer.ExplainByKeyAsync(rows[0].Id);
                    }),
                    callers.Python($"client.explain_prediction('{Model}', key=row['Id'])"),
                    callers.Oml(rows => ["model", "explain", Model, "--key", rows[0].Id]),
                ]
            )
            {
                Before = report.Before,
            },
            Predict(silo, "predict with tracking", Model, nameof(Booking.Id)),
            new(
                "run a cycle",
                [100],
                [
                    .. callers.Typed(ml =>
                        async _ =>
                        {
                            await Bind(ml, Model).RetrainAsync();
                            await AwaitCycleAsync(retraining);
                        }
                    ),
                    callers.Python($"client.retrain('{Model}')"),
                    callers.Oml(_ => ["model", "retrain", Model, "--follow"]),
                ]
            )
            {
                Before = async rows =>
                {
                    await predictor.PredictManyAsync(rows);
                    await traffic.FeedbackAsync(ToOutcomes(rows), CancellationToken.None);
                },
                IsSingleCall = true,
            },
        ];
    }

    public static async Task<Operation[]> BackgroundAsync(MatrixSilo silo)
    {
        const string Model = "background";
        await TrackAsync(silo, Model, Options, isDurable: false);
        return
        [
            Predict(silo, "predict with durable: false", Model, nameof(Booking.Id)) with
            {
                After = () => FlushAsync(silo),
            },
        ];
    }

    public static async Task<Operation[]> WindowsAsync(MatrixSilo silo)
    {
        const string Model = "windows";
        await TrackAsync(silo, Model, WithWindows, isDurable: null);

        // Only the predictor of a training publishes the rows. Another context's training finds the version.
        List<Way> ways = [];
        foreach (var (name, ml) in silo.Callers.Contexts())
            ways.Add(Way.Of(name, ToCall(await TrainAsync(ml, Model, WithWindows))));
        return [new("predict with windows", Operation.OneAndMany, ways)];
    }

    public static async Task<Operation[]> FeaturesAsync(MatrixSilo silo)
    {
        const string Model = "features";
        const string View = "guests";
        var history = silo.Write(
            Booking.ToCsv([.. MatrixSilo.Training, .. silo.DrawState().SelectMany(rows => rows)])
        );
        await silo.Client.Datasets.ImportAsync("history", [history]);
        await silo.Client.Features.SaveAsync(
            View,
            """
            dataset: history
            keys: [Guest]
            time: Booked
            features:
              - { name: Stays, aggregation: count, window: 90d }
              - { name: MeanRate, value: Rate, aggregation: mean, window: 90d }
              - { name: MaxNights, value: Nights, aggregation: max, window: 30d }
            """
        );
        while ((await silo.Client.Features.GetAsync(View)).Published is null)
            await Task.Delay(PollInterval, TimeProvider.System);
        await TrainAsync(
            silo.Ml,
            Model,
            Options with
            {
                Yaml = $"features: [{View}]\ntime: Booked",
            }
        );
        return
        [
            Predict(silo, "predict with features", Model, nameof(Booking.Guest)),
            new(
                "read features",
                Operation.One,
                [
                    .. silo.Callers.Typed(ml =>
                    {
                        var view = ml.Features<GuestFeatures>(View);
                        return rows => view.ReadAsync(new(rows[0].Guest, null, null));
                    }),
                    silo.Callers.Python($"client.read_features('{View}', rows[['Guest']])"),
                    silo.Callers.Oml(rows =>
                        ["feature-view", "read", View, $"Guest={rows[0].Guest}"]
                    ),
                ]
            ),
        ];
    }

    public static Task<TrainedModel<Booking, bool>> TrainAsync(
        OrleansMlContext ml,
        string model,
        TrainingOptions<Booking> options
    ) => ml.TrainAsync(MatrixSilo.Training, row => row.Cancelled, model, options);

    /// <summary>Trains a model, turns on continuous training without automatic cycles, and stores open predictions.</summary>
    public static async Task<IPredictor<Booking, bool>> TrackAsync(
        MatrixSilo silo,
        string model,
        TrainingOptions<Booking> options,
        bool? isDurable
    )
    {
        var predictor = await TrainAsync(silo.Ml, model, options);
        var grain = silo.RemoteGrains.GetGrain<IModelRetrainingGrain>(model);
        await grain.StartAsync(
            new()
            {
                Key = nameof(Booking.Id),
                MinOutcomes = IOutcomeRowStore.MaxCounted,
                Durable = isDurable,
            },
            "bench",
            CancellationToken.None
        );
        await AwaitCycleAsync(grain);

        // A predictor learns of the key when it next reads the model's description.
        await predictor.CheckAsync();
        foreach (var rows in silo.DrawState().Chunk(10))
            await predictor.PredictManyAsync([.. rows.SelectMany(batch => batch)]);
        await FlushAsync(silo);
        return predictor;
    }

    /// <summary>Stores the predictions that wait in the background.</summary>
    public static Task FlushAsync(MatrixSilo silo) =>
        silo.Get<PredictionLog>().FlushAsync(CancellationToken.None);

    private static IPredictor<Booking, bool> Bind(OrleansMlContext ml, string model) =>
        ml.Predictor(model, (Booking row) => row.Cancelled);

    private static Func<Booking[], Task> ToCall(IPredictor<Booking, bool> predictor) =>
        rows => rows is [var row] ? predictor.PredictAsync(row) : predictor.PredictManyAsync(rows);

    /// <param name="key">The column that the model takes besides its inputs, if any.</param>
    private static Operation Predict(MatrixSilo silo, string name, string model, string? key) =>
        new(
            name,
            Operation.OneAndMany,
            [
                .. silo.Callers.Typed(ml => ToCall(Bind(ml, model)), withGrpc: true),
                silo.Callers.Send(HttpMethod.Post, $"api/v1/models/{model}/predict", rows => new
                {
                    instances = ToInstances(rows, key),
                }),
                silo.Callers.Python($"client.predict('{model}', rows)"),
                silo.Callers.Oml(rows =>
                    ["predict", model, "--file", silo.Write(Booking.ToCsv(rows))]
                ),
            ]
        );

    private static async Task AwaitCycleAsync(IModelRetrainingGrain grain)
    {
        while ((await grain.GetAsync(CancellationToken.None)).IsRunning)
            await Task.Delay(PollInterval, TimeProvider.System);
    }

    private static string WriteJson(MatrixSilo silo, Booking[] rows) =>
        silo.Write([JsonSerializer.Serialize(ToInstances(rows, key: null))], "json");

    // The JSON endpoint rejects columns that the model does not take.
    private static JsonArray ToInstances(Booking[] rows, string? key)
    {
        string[] others = [nameof(Booking.Id), nameof(Booking.Guest), nameof(Booking.Cancelled)];
        var instances = JsonSerializer.SerializeToNode(rows)!.AsArray();
        foreach (var instance in instances)
        foreach (var column in others.Where(column => column != key))
            instance!.AsObject().Remove(column);
        return instances;
    }

    private static string LabelOf(Booking row) => row.Cancelled ? "true" : "false";

    private static OutcomeReport[] ToOutcomes(Booking[] rows) =>
        Array.ConvertAll(rows, row => new OutcomeReport
        {
            Id = row.Id,
            Key = row.Id,
            Label = LabelOf(row),
        });

    private sealed record GuestFeatures(string Guest, long? Stays, double? MeanRate);
}
