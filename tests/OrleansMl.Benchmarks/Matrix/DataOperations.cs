using OrleansMl.Client.Grains;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Operations;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>Datasets, training and lists.</summary>
internal static class DataOperations
{
    private const string Dataset = "table";
    private const int RowsPerDataset = 1_000;
    private const int Listed = 3;

    /// <summary>The cheapest call of each interface, which stands for its transport.</summary>
    public static async Task<Operation[]> TransportAsync(MatrixSilo silo)
    {
        const string Model = "described";
        await PredictionOperations.TrainAsync(silo.Ml, Model, PredictionOperations.Options);
        var callers = silo.Callers;
        return
        [
            new(
                MatrixReport.Transport,
                Operation.One,
                [
                    .. callers.Typed(ml => _ => ml.Cluster.Inference.DescribeAsync(Model)),
                    Way.Of(Callers.Grpc, _ => callers.GrpcClient.DescribeAsync(Model)),
                    callers.Send(HttpMethod.Get, $"v2/models/{Model}", _ => null),
                    callers.Python($"client.get_aliases('{Model}')"),
                    callers.Oml(_ => ["model", "list", Model]),
                ]
            ),
        ];
    }

    public static async Task<Operation[]> DatasetsAsync(MatrixSilo silo)
    {
        var callers = silo.Callers;
        var datasets = silo.Client.Datasets;
        await datasets.ImportAsync(
            Dataset,
            [Write([.. silo.DrawState().SelectMany(rows => rows)])]
        );
        for (var i = 0; i < Math.Max(Listed, silo.State / RowsPerDataset); i++)
            await datasets.ImportAsync(silo.NewName("small"), [Write(silo.Draw(20))]);

        var catalog = silo.RemoteGrains.GetGrain<ICatalogGrain>(ICatalogGrain.Key);
        return
        [
            new(
                "list",
                Operation.One,
                [
                    Way.Of(Callers.Grains, _ =>
                        catalog.ListAsync(
                            new() { Kind = CatalogKind.Datasets, Limit = Listed },
                            CancellationToken.None
                        )
                    ),
                    Way.Of(Callers.Http, _ => datasets.ListAsync(Listed).ToListAsync().AsTask()),
                    callers.Python("client.list_datasets()") with
                    {
                        ReadsState = true,
                    },
                    callers.Oml(_ => ["dataset", "list", "--limit", $"{Listed}"]),
                ]
            ),
            new(
                "export",
                Operation.One,
                [
                    Way.Of(Callers.Http, _ =>
                        datasets.ExportAsync(Dataset, null, silo.NewPath("parquet"))
                    ),
                    callers.Python($"client.export_dataset('{Dataset}')"),
                    callers.Oml(_ => ["dataset", "export", Dataset, silo.NewPath("parquet")]),
                ]
            )
            {
                ReadsState = true,
            },
            Add("append", Operation.OneAndMany, isAppend: true),
            Add("import", [10, 10_000], isAppend: false),
        ];

        string Write(Booking[] rows) => silo.Write(Booking.ToCsv(rows));

        Operation Add(string verb, int[] sizes, bool isAppend)
        {
            var options = new DatasetImportOptions { Append = isAppend };
            return new(
                verb,
                sizes,
                [
                    Way.Of(Callers.Grains, rows =>
                        silo.RemoteGrains.GetGrain<IDatasetImportGrain>(NextName())
                            .ImportRowsAsync(rows, options)
                    ),
                    new(Callers.Http, rows =>
                    {
                        var file = Write(rows);
                        return Task.FromResult<Func<Task>>(() =>
                            datasets.ImportAsync(NextName(), [file], options)
                        );
                    }),
                    callers.Python(
                        $"client.{verb}_dataset({(isAppend ? $"'{Dataset}'" : "name")}, rows)"
                    ),
                    callers.Oml(rows => ["dataset", verb, NextName(), Write(rows)]),
                ]
            )
            {
                IsSingleCall = true,
            };

            string NextName() => isAppend ? Dataset : silo.NewName("imported");
        }
    }

    /// <summary>Training a new model, beside whatever the other operations have stored.</summary>
    public static Task<Operation[]> TrainAsync(MatrixSilo silo)
    {
        const string Features = "input_features: { except: [Id, Guest, Booked] }";
        const string Target = "output_features: [{ name: Cancelled, type: binary }]";
        Operation train = new(
            "import and train",
            [2_000],
            [
                .. silo.Callers.Typed(ml =>
                    rows =>
                        ml.TrainAsync(
                            rows,
                            row => row.Cancelled,
                            silo.NewName("trained"),
                            new() { Ignore = [row => row.Id, row => row.Guest, row => row.Booked] }
                        )
                ),
                silo.Callers.Python(
                    $"client.import_dataset(name, rows); client.train('model: ' + name + '\\ndataset: ' + name + '\\n{Features}\\n{Target}\\nmodel_type: trees')"
                ),
                new("oml", async rows =>
                {
                    var name = silo.NewName("trained");
                    var config = silo.Write(
                        [
                            $"model: {name}",
                            $"dataset: {name}",
                            Features,
                            Target,
                            "model_type: trees",
                        ],
                        "yaml"
                    );
                    var import = await silo
                        .Callers.Oml(_ =>
                            ["dataset", "import", name, silo.Write(Booking.ToCsv(rows))]
                        )
                        .Prepare(rows);
                    var run = await silo
                        .Callers.Oml(_ => ["train", config, "--follow"])
                        .Prepare(rows);
                    return async () =>
                    {
                        await import();
                        await run();
                    };
                }),
            ]
        )
        {
            IsSingleCall = true,
        };
        return Task.FromResult<Operation[]>([train]);
    }
}
