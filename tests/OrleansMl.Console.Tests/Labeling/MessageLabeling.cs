using OrleansMl.Client;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Console.Tests.Labeling;

/// <summary>A labeling of messages in the shared silo. Even IDs are spam, and every text has markup and starts like a formula.</summary>
internal sealed class MessageLabeling(ConsoleWorld world, string name) : IDisposable
{
    public const int Rows = 150;
    public const string Markup = "<img src=x onerror=alert(1)>";

    private readonly string _folder = Directory.CreateTempSubdirectory("oml-labels-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public string Name => name;

    public static string TruthOf(int id) => id % 2 == 0 ? "spam" : "ham";

    public static async Task<MessageLabeling> CreateAsync(
        ConsoleWorld world,
        string name,
        string classes = "ham, spam"
    )
    {
        var labeling = new MessageLabeling(world, name);
        await labeling.ImportRowsAsync(Enumerable.Range(0, Rows));
        await world.Client.Labelings.SaveAsync(
            name,
            $$"""
            dataset: {{name}}
            key: [id]
            classes: [{{classes}}]
            functions:
              - { name: prize, keywords: [prize], column: text, vote: spam }
              - { name: early, sql: "id < 30", vote: ham }
            """,
            Token
        );
        return labeling;
    }

    public async Task ImportRowsAsync(IEnumerable<int> ids)
    {
        var lines = ids.Select(id =>
            $"{id},={Markup} {(id % 2 == 0 ? "win a prize" : "lunch at noon")} {(char)('a' + (id % 26))}{id}"
        );
        var file = await WriteAsync(string.Join('\n', lines.Prepend("id,text")));
        await world.Client.Datasets.ImportAsync(name, [file], cancellationToken: Token);
    }

    public async Task<string> WriteAsync(string text)
    {
        var file = Path.Combine(_folder, $"{Guid.NewGuid():N}.csv");
        await File.WriteAllTextAsync(file, text, Token);
        return file;
    }

    public async Task<string> ExportAsync(bool resolved = false)
    {
        var file = await WriteAsync("");
        await world.Client.ManualLabels.ExportAsync(name, file, resolved, Token);
        return await File.ReadAllTextAsync(file, Token);
    }

    /// <summary>Returns the final label of each row ID.</summary>
    public async Task<Dictionary<string, string>> ReadLabelsAsync() =>
        (await ExportAsync(resolved: true))
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Skip(1)
            .Select(line => line.Split(','))
            .ToDictionary(cells => cells[0]["row-".Length..], cells => cells[1]);

    public async Task<OrleansMlClient> ConnectAsync(AccessRole role) =>
        new(
            new OrleansMlClientOptions
            {
                Endpoints = [new Uri(world.Silo.Url)],
                ApiKey = (await world.CreateKeyAsync(role)).Secret,
            }
        );

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
