using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>Runs the combination test's commands against its silo.</summary>
internal sealed class CombinationSession(CasesSilo silo)
{
    private const int InvalidInput = 2;

    public static CancellationToken Token => TestContext.Current.CancellationToken;

    public MixTables Tables { get; } = new();

    public HttpClient Http => silo.Http;

    public static T Read<T>(JsonElement json) => json.Deserialize<T>(ContractsJson.Options)!;

    /// <summary>Runs <c>oml ARGS --json</c>, which must succeed or be rejected.</summary>
    /// <exception cref="RejectedException">The command was rejected as invalid input.</exception>
    public async Task<OmlRun> RunAsync(params string[] args)
    {
        var run = await TryAsync(args);
        return run.Code == InvalidInput
            ? throw new RejectedException(run.Error + run.Out)
            : run.Done();
    }

    /// <summary>Runs <c>oml ARGS --json</c>, whatever its exit code.</summary>
    public Task<OmlRun> TryAsync(params string[] args) => silo.Oml([.. args, "--json"]);

    public string Scratch(string name) => silo.Scratch(name);

    /// <summary>Writes a scratch file and returns its path.</summary>
    public async Task<string> WriteAsync(string text, string extension)
    {
        var path = silo.Scratch($"mix-{Guid.NewGuid():N}.{extension}");
        await File.WriteAllTextAsync(path, text, Token);
        return path;
    }

    /// <summary>Writes the test split as a JSON list of the kind's columns.</summary>
    public Task<string> WriteTestJsonAsync(ModelKind kind) =>
        WriteAsync(
            JsonSerializer.Serialize(
                Tables.Test.Select(row =>
                    kind.Columns.ToDictionary(
                        column => column,
                        column =>
                            column == "photo"
                                ? Convert.ToBase64String(File.ReadAllBytes(Scratch(row[column])))
                                : row[column]
                    )
                )
            ),
            "json"
        );

    /// <summary>Writes the test split as CSV, with its columns in the opposite order to the dataset's.</summary>
    public Task<string> WriteTestFileAsync() =>
        WriteAsync(MixTables.Csv(Tables.Test, Tables.Test[0].Keys.Reverse()), "csv");

    /// <summary>Trains a configuration and returns the finished run.</summary>
    public async Task<TrainingRunSnapshot> TrainAsync(string configuration, params string[] more) =>
        Read<TrainingRunSnapshot>(
            (
                await RunAsync([
                    "train",
                    await WriteAsync(configuration, "yaml"),
                    "--follow",
                    .. more,
                ])
            ).Json
        );

    /// <summary>Creates version 1 of a kind's model; its run has the model's name.</summary>
    public async Task CreateAsync(ModelKind kind)
    {
        if (!kind.IsImported)
        {
            await TrainAsync(kind.Configuration(kind.Model), "--run-id", kind.Model);
            return;
        }

        if (kind.Converted is { } file)
        {
            await RunAsync(
                "model",
                "import",
                kind.Model,
                CasesSilo.File($"converters/{file}"),
                "--columns",
                string.Join(',', kind.Columns),
                "--target",
                kind.Targets[0].Column,
                "--dataset",
                "mix@1"
            );
            return;
        }

        var trained = await TrainAsync(kind.Configuration($"{kind.Model}-source"));
        var onnx = silo.Scratch($"{kind.Model}.onnx");
        await RunAsync("model", "export", $"{trained.Version}", onnx);
        await RunAsync("model", "import", kind.Model, onnx, "--task", "regression");
    }

    /// <summary>Returns a model version, by its number or <c>latest</c>.</summary>
    public async Task<ModelVersionSnapshot> GetVersionAsync(string model, string reference) =>
        JsonSerializer.Deserialize<ModelVersionSnapshot>(
            await Http.GetStringAsync($"/api/v1/models/{model}/versions/{reference}", Token),
            ContractsJson.Options
        )!;
}
