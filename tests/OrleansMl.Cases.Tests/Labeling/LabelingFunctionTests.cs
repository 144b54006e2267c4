using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Hosting;
using OrleansMl.Cases.Tests.Features;
using OrleansMl.Cli;
using OrleansMl.Client;
using OrleansMl.Client.Grains;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Labeling;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cases.Tests.Labeling;

public sealed class LabelingFunctionTests(CasesSilo silo) : FeatureCases(silo), IDisposable
{
    private const string Header = "sender,text,elsewhere,gold";

    private static readonly string[] Messages =
    [
        Header,
        "ann,Win a PRIZE now,1,spam",
        "bob,winter is coming soon,0,ham",
        "eve,see http://x.example to win,-1,spam",
        "ann,we win,,ham",
        "dan,nothing to say about this,,",
        "eve,call me back tomorrow,0,",
    ];

    private readonly OrleansMlClient _client = new(
        new OrleansMlClientOptions { Endpoints = [silo.Address] }
    );

    [Fact]
    public async Task The_analysis_counts_each_kind_of_function_and_recomputes_only_what_changed()
    {
        await ImportAsync("lf-rows", Messages);
        await ImportAsync("lf-senders", "name,class", "eve,spam", "bob,ham");
        const string Document = """
            dataset: lf-rows
            classes: [ham, spam]
            known_labels: gold
            text: text
            functions:
              - { name: win, keywords: [win, prize], vote: spam }
              - { name: link, regex: 'https?://', vote: spam }
              - { name: short, sql: "CASE WHEN length(text) < 10 THEN 'ham' END" }
              - { name: sender, lookup: { dataset: lf-senders, keys: [sender], match: [name], value: class } }
              - columns: ["else*"]
            """;
        await _client.Labelings.SaveAsync("lf", Document, Token);

        var analysis = await AnalyzeAsync("lf");

        Assert.Equal((6, 5, 4), (analysis.Rows, analysis.CoveredRows, analysis.LabeledRows));
        Assert.Equal(
            [
                "win 3 3 1 2/3",
                "link 1 1 0 1/1",
                "short 1 1 1 1/1",
                "sender 3 3 1 2/2",
                "elsewhere 3 3 1 2/2",
            ],
            analysis.Functions.Select(f =>
                $"{f.Name} {f.Votes} {f.Overlaps * 6:0} {f.Conflicts * 6:0} {f.Correct}/{f.Correct + f.Incorrect}"
            )
        );
        var win = analysis.Functions[0];
        Assert.Equal(0.2077, win.AccuracyInterval!.Low, 1e-4);
        Assert.Equal(0.9385, win.AccuracyInterval.High, 1e-4);
        Assert.Equal(("we win", "ham"), (win.Examples[0].Values["text"], win.Examples[0].Label));

        var changed = await _client.Labelings.SaveAsync(
            "lf",
            Document.Replace("win, prize", "prize", StringComparison.Ordinal),
            Token
        );
        Assert.Equal(["lf:win@2", "lf:link@1"], changed.Functions.Take(2).Select(f => f.Id));
        Assert.Equal(["win"], (await AnalyzeAsync("lf")).Computed);

        await ImportAsync("lf-senders", "name,class", "dan,ham");
        analysis = await AnalyzeAsync("lf");
        Assert.Equal(["sender"], analysis.Computed);
        Assert.Equal(1, analysis.Functions[3].Votes);

        await AppendAsync("lf-rows", "zoe,a prize for you,1,");
        analysis = await AnalyzeAsync("lf");
        Assert.Contains(
            "Only 1 of 7 rows were new. For the other rows, the labeling functions' cached votes were reused.",
            analysis.Notes
        );
        Assert.Equal(2, analysis.Functions[0].Votes);
    }

    [Fact]
    public async Task The_labeled_dataset_prefers_human_labels_and_names_each_function_in_its_lineage()
    {
        var file = await WriteAsync("out-rows.csv", string.Join('\n', Messages) + '\n');
        string[] options = ["--validation=0", "--test=0", "--missing=-999"];
        (await Silo.Oml(["dataset", "import", "out-rows", file, .. options])).Done();
        await _client.Labelings.SaveAsync(
            "out-shared",
            "{ dataset: out-rows, classes: [spam, other], text: text, functions: [{ name: win, keywords: [win], vote: spam }] }",
            Token
        );
        await _client.Labelings.SaveAsync(
            "out",
            "{ dataset: out-rows, classes: [ham, spam], known_labels: gold, functions: [{ use: 'out-shared:win' }, { columns: [elsewhere] }] }",
            Token
        );

        var result = await _client.Labelings.ApplyAsync("out", cancellationToken: Token);

        Assert.Equal((4, 1, 1), (result.HumanRows, result.FunctionRows, result.UncoveredRows));
        Assert.DoesNotContain(
            "gold",
            Assert.Single(result.Notes, note =>
                note.Contains("would leak", StringComparison.Ordinal)
            )
        );
        var rows = await ReadRowsAsync("out-labeled");
        Assert.Equal(
            [
                "sender",
                "text",
                "gold",
                "gold_probability_ham",
                "gold_probability_spam",
                "gold_source",
            ],
            rows[0].EnumerateObject().Select(column => column.Name)
        );
        Assert.Equal(
            ["spam human", "ham human", "spam human", "ham human", "ham functions"],
            rows.Select(row => $"{row.GetProperty("gold")} {row.GetProperty("gold_source")}")
        );
        Assert.Equal("1", $"{rows[3].GetProperty("gold_probability_ham")}");
        Assert.Equal("call me back tomorrow", $"{rows[4].GetProperty("text")}");
        Assert.True((await _client.Labelings.ApplyAsync("out", cancellationToken: Token)).IsReused);

        Assert.Equal(
            result.Dataset,
            (await _client.Labelings.ApplyAsync("out@1", cancellationToken: Token)).Dataset
        );

        // Files that are scored by a model of these rows inherit the source's missing-value words.
        var labeled = await _client.Datasets.GetVersionAsync("out-labeled", null, Token);
        Assert.Equal("-999", Assert.Single(labeled.Form!.Missing!));

        var lineage = (await Silo.Oml("lineage", "show", "data", "out-labeled")).Done().Out;
        Assert.Contains("function/out-shared:win@1", lineage);
        Assert.Contains("function/out:elsewhere@1", lineage);
    }

    [Fact]
    public async Task Labels_of_test_rows_do_not_reach_the_label_model()
    {
        // The function is right on every training row and wrong on every test row, of which there are more.
        var lines = Enumerable
            .Range(0, 140)
            .Select(i => i < 40 ? $"{i},{i % 2},{i % 2},train" : $"{i},{i % 2},{1 - (i % 2)},test");
        var file = await WriteAsync(
            "held.csv",
            string.Join('\n', ["id,vote,gold,part", .. lines, "140,1,,train"])
        );
        (await Silo.Oml("dataset", "import", "held-rows", file, "--split-by", "part")).Done();
        await _client.Labelings.SaveAsync(
            "held",
            "{ dataset: held-rows, classes: [0, 1], known_labels: gold, label_model: weighted, functions: [{ columns: [vote] }] }",
            Token
        );

        var result = await _client.Labelings.ApplyAsync("held", cancellationToken: Token);

        Assert.All(result.Scores, score => Assert.Equal(1, score.Accuracy));
        Assert.Equal(71, result.Classes["1"]);
    }

    [Fact]
    public async Task A_flow_labels_new_rows_when_they_arrive()
    {
        await ImportAsync("flowing-rows", Messages);
        await _client.Labelings.SaveAsync(
            "flowing",
            "{ dataset: flowing-rows, classes: [ham, spam], unlabeled: keep, functions: [{ columns: [elsewhere] }] }",
            Token
        );
        var flow = await WriteAsync(
            "flowing.yaml",
            """{ triggers: [{ dataset: flowing-rows }], steps: { label: { do: label, with: { labeling: flowing, dataset: "${dataset}" } } } }"""
        );
        (await Silo.Oml("flow", "create", "flowing", flow)).Done();

        await AppendAsync("flowing-rows", "zoe,a prize for you,1,");

        await UntilAsync(
            async () => (await Silo.Oml("dataset", "rows", "flowing-labeled")).Out,
            text => text.Contains("zoe", StringComparison.Ordinal)
        );
        var rows = await ReadRowsAsync("flowing-labeled");
        Assert.Equal(
            ["spam", "ham", "", "", "", "ham", "spam"],
            rows.Select(row => $"{row.GetProperty("label")}")
        );
    }

    [Fact]
    public async Task A_labeling_that_would_give_wrong_labels_is_rejected_with_the_cause()
    {
        await ImportAsync("bad-rows", Messages);
        (string Keys, string Cause)[] cases =
        [
            (
                "known_labels: gold, functions: [{ name: f, sql: \"gold = 'spam'\", vote: spam }]",
                "the column of known labels"
            ),
            (
                "functions: [{ name: f, keywords: [a], vote: spam }]",
                "has several: sender, text, gold"
            ),
            (
                "functions: [{ name: f, regex: '(', column: text, vote: spam }]",
                "Function 'f': regex: "
            ),
            ("functions: [{ name: f, sql: 'txt > 1', vote: spam }]", "txt"),
            ("functions: [{ name: f, keywords: [a], vote: span }]", "did you mean 'spam'?"),
            (
                "functions: [{ name: f, keywords: [a], threshold: 0.5, vote: spam }]",
                "applies only to functions of type model"
            ),
            ("label: gold", "set 'known_labels: gold'"),
            ("output: bad-rows", "would replace their source"),
        ];

        foreach (var (keys, cause) in cases)
        {
            var file = await WriteAsync(
                "bad-labeling.yaml",
                $"{{ dataset: bad-rows, classes: [ham, spam], {keys} }}"
            );
            Assert.Contains(
                cause,
                (await Silo.Oml("labeling", "create", "bad", file)).Ended(ExitCodes.BadInput).Error
            );
        }

        (await Silo.Oml("labeling", "analyze", "bad")).Ended(ExitCodes.NotFound);
        await _client.Labelings.SaveAsync(
            "bad",
            "{ dataset: bad-rows, classes: [ham, spam], functions: [{ columns: [sender] }] }",
            Token
        );
        Assert.Contains(
            "'sender' has the value 'ann', which is not a class",
            (await Silo.Oml("labeling", "apply", "bad")).Ended(ExitCodes.Failed).Error
        );
    }

    [Fact]
    public async Task An_Orleans_client_saves_and_applies_a_labeling()
    {
        await ImportAsync("called-rows", Messages);
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.UseOrleansClient(client =>
            client.UseLocalhostClustering(Silo.OrleansPort, serviceId: "oml", clusterId: "oml")
        );
        using var host = builder.Build();
        await host.StartAsync(Token);
        var grains = host.Services.GetRequiredService<IClusterClient>();

        await grains
            .GetGrain<ILabelingGrain>("called")
            .SaveAsync(
                "{ dataset: called-rows, classes: [ham, spam], known_labels: gold }",
                "app",
                Token
            );
        var task = grains.GetGrain<IWorkGrain>("called-label");
        await task.SubmitAsync(
            new WorkSpec { Kind = "label", Document = "labeling: called" },
            Token
        );
        var ended = await task.WaitForEndAsync(Token);
        await host.StopAsync(Token);

        var result = JsonSerializer.Deserialize<LabelingResult>(
            ended.Result!,
            ContractsJson.Options
        )!;
        Assert.Equal((4, 4), (result.Rows, result.HumanRows));
        Assert.Null(result.LabelModel);
    }

    public void Dispose() => _client.Dispose();

    private Task<LabelingAnalysis> AnalyzeAsync(string labeling) =>
        _client.Labelings.AnalyzeAsync(labeling, cancellationToken: Token);

    private async Task AppendAsync(string dataset, string line) =>
        (
            await Silo.Oml(
                "dataset",
                "append",
                dataset,
                await WriteAsync($"{dataset}-more.csv", $"{Header}\n{line}\n")
            )
        ).Done();

    private async Task<List<JsonElement>> ReadRowsAsync(string dataset) =>
        [
            .. (await Silo.Oml("dataset", "rows", dataset, "--json"))
                .Done()
                .Json.GetProperty("rows")
                .EnumerateArray()
                .Select(row => row.GetProperty("values")),
        ];
}
