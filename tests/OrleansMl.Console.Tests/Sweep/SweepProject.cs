using System.Text;
using System.Text.RegularExpressions;
using OrleansMl.Client;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Console.Tests.Sweep;

/// <summary>
/// A project of the sweep. It starts with the dataset <c>{p}.rows</c> (id, x, y, side and a column with a hostile name), and the run
/// <c>{p}.run</c>, which trained <c>{p}.model@1</c> to predict side. The hostile places are project, column, cell and class.
/// </summary>
public sealed partial class SweepProject
{
    private readonly string _folder;

    internal SweepProject(
        string name,
        OrleansMlClient client,
        HttpClient http,
        IServiceProvider services,
        string folder
    ) => (Name, Client, Http, Services, _folder) = (name, client, http, services, folder);

    public string Name { get; }

    /// <summary>A client with the cluster administrator's key. Names need the project's prefix.</summary>
    public OrleansMlClient Client { get; }

    /// <summary>Has the same key; relative addresses start at the gateway's root, as in <c>api/v1/runs</c>.</summary>
    public HttpClient Http { get; }

    /// <summary>The silo's services.</summary>
    public IServiceProvider Services { get; }

    /// <summary>Generated IDs, by the name of their placeholder in a page's path.</summary>
    public IDictionary<string, string> Values { get; } = new Dictionary<string, string>();

    public CancellationToken Token { get; } = TestContext.Current.CancellationToken;

    /// <summary>Returns a text of about 100 characters: a script URL, both quotes, markup, and a word that is wider than a phone.</summary>
    public string Hostile(string place) =>
        $"javascript:\"'>{Marker(place)}</b>{new string('W', 50)}";

    /// <summary>Returns <see cref="Hostile"/> as a string literal of YAML or JSON.</summary>
    public string Quoted(string place) => $"\"{Hostile(place).Replace("\"", "\\\"")}\"";

    /// <summary>Returns <see cref="Hostile"/> as a CSV field.</summary>
    public string Csv(string place) => $"\"{Hostile(place).Replace("\"", "\"\"")}\"";

    /// <summary>Returns the part of <see cref="Hostile"/> that must be on a page, which may cut off the rest.</summary>
    public string Marker(string place) => $"<b {PageMarkup.InjectedAttribute}>{Name}:{place}";

    /// <summary>Writes a temporary file and returns its path.</summary>
    public async Task<string> WriteAsync(string fileName, string text)
    {
        var path = Path.Combine(_folder, $"{Name}-{fileName}");
        await File.WriteAllTextAsync(path, text, Token);
        return path;
    }

    /// <summary>Waits until a task has ended.</summary>
    public async Task<WorkSnapshot> WaitForTaskAsync(string id) =>
        await Client.Work.WatchAsync(id, Token).LastAsync(Token);

    /// <summary>Returns the project's name.</summary>
    public override string ToString() => Name;

    internal string Resolve(string path) =>
        Placeholder()
            .Replace(path, match =>
                match.Value == "{p}" ? Name : Uri.EscapeDataString(Values[match.Value[1..^1]])
            );

    internal async Task CreateAsync()
    {
        await Client.Projects.CreateAsync(
            new ProjectRequest { Name = Name, Description = Hostile("project") },
            Token
        );
        var file = await WriteAsync("rows.csv", Rows());
        await Client.Datasets.ImportAsync($"{Name}.rows", [file], cancellationToken: Token);

        var id = new TrainingRunId($"{Name}.run");
        await Client.Runs.SubmitAsync(
            $$"""
            name: {{Name}}-first
            model: {{Name}}.model
            dataset: {{Name}}.rows@1
            input_features:
              - { name: x, type: number }
              - { name: y, type: number }
            output_features:
              - { name: side, type: category }
            combiner: { type: concat, hidden: [4] }
            trainer: { epochs: 2, batch_size: 16, seed: 7 } # {{Hostile("config")}}
            promotion: { alias: champion, when: ["accuracy >= 0"] }
            """,
            id,
            Token
        );
        var run = await Client.Runs.WaitAsync(id, Token);
        Assert.True(run.Phase == TrainingRunPhase.Succeeded, run.Error);
    }

    private string Rows()
    {
        var csv = new StringBuilder($"id,x,y,side,{Csv("column")}\n");
        for (var id = 0; id < 200; id++)
        {
            var side = id % 2 == 0 ? Csv("class") : "plain";
            var note = id % 3 == 0 ? "ordinary" : Csv("cell");
            csv.Append($"{id},{(id % 2 * 5) + (id % 7)}.5,{id % 11}.25,{side},{note}\n");
        }
        return csv.ToString();
    }

    [GeneratedRegex(@"\{\w+\}")]
    internal static partial Regex Placeholder();
}
