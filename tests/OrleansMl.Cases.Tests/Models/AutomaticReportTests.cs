using System.Text.Json;

namespace OrleansMl.Cases.Tests.Models;

/// <summary>The shared silos have automatic reports turned off, so this test starts one with the defaults.</summary>
public sealed class AutomaticReportTests : IAsyncLifetime
{
    private readonly string _folder = Directory.CreateTempSubdirectory("oml-reports-").FullName;
    private string _url = "";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        var up = await CasesSilo.OmlAt(
            "http://127.0.0.1:0",
            "up",
            "--detach",
            "--data",
            Path.Combine(_folder, "data"),
            "--json"
        );
        _url = up.Done().Json.GetProperty("url").GetString()!;
    }

    public async ValueTask DisposeAsync()
    {
        await CasesSilo.OmlAt(null, "down", "--data", Path.Combine(_folder, "data"));
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task New_versions_get_a_report_without_a_task_and_rules_on_it_decide_after_registration()
    {
        var rows = Enumerable
            .Range(0, 400)
            .Select(i => $"{i},{i * 37 % 101},{i * 37 % 101 > 50}")
            .Prepend("a,b,y");
        await OmlAsync(
            "dataset",
            "import",
            "rows",
            await WriteAsync("rows.csv", string.Join('\n', rows))
        );
        using var http = new HttpClient { BaseAddress = new Uri(_url) };

        await TrainAsync("");
        var report = await WaitForAsync(http, "/api/v1/models/m/versions/1/report");

        Assert.Contains("held-out test rows of rows@1", report.GetProperty("basis").GetString());
        Assert.DoesNotContain((await OmlAsync("task", "list")).EnumerateArray(), task =>
            task.GetProperty("kind").GetString() == "report"
        );

        var rejected = await DecideAsync("performance.accuracy > 1");
        var accepted = await DecideAsync("performance.accuracy > 0.8");

        Assert.Matches(
            @"performance\.accuracy [\d.]+ > 1 is false",
            rejected.GetProperty("reason").GetString()
        );
        Assert.False(rejected.GetProperty("isPromoted").GetBoolean());
        Assert.True(accepted.GetProperty("isPromoted").GetBoolean());
        Assert.Equal(
            3,
            (await OmlAsync("model", "show", "m"))
                .GetProperty("aliases")
                .GetProperty("champion")
                .GetInt32()
        );
        Assert.Contains(
            "version 3 (task ",
            (await OmlAsync("audit", "list", "--actor", "rule promotion")).GetRawText()
        );

        await The_submitter_of_a_promotion_is_audited_and_cannot_approve_it();

        async Task<JsonElement> DecideAsync(string rule)
        {
            var promotion = (await TrainAsync($", promotion: {{ when: ['{rule}'] }}")).GetProperty(
                "promotion"
            );
            Assert.False(promotion.GetProperty("promoted").GetBoolean());

            var task = promotion.GetProperty("reason").GetString()!.Split("oml task watch ")[1];
            await WaitForAsync(http, $"/api/v1/work/{task}");
            return (await OmlAsync("task", "watch", task)).GetProperty("result");
        }
    }

    private async Task The_submitter_of_a_promotion_is_audited_and_cannot_approve_it()
    {
        var key = await OmlAsync("key", "create", "omar", "--role", "operator");
        string[] omar = ["--api-key", key.GetProperty("secret").GetString()!];
        await OmlAsync("model", "review", "m");

        Assert.Contains("m@3 already has the alias 'champion'", await PromoteAsync(3, omar));
        Assert.Contains("'champion': the version is awaiting", await PromoteAsync(2, omar));
        var own = await CasesSilo.OmlAt(_url, ["model", "approve", "m@2", .. omar]);
        Assert.Contains("'omar' proposed m@2, so someone else", own.Error);

        await OmlAsync("model", "approve", "m@2");
        await PromoteAsync(3, omar);
        var repeated = await CasesSilo.OmlAt(_url, "model", "approve", "m@2");
        Assert.Contains("m@2 is approved but is not the champion", repeated.Done().Error);

        var log = (await CasesSilo.OmlAt(_url, "audit", "list", "--subject", "model/m")).Done().Out;
        Assert.Matches("model.propose .* done +version 2 .*submitted by omar", log);
        Assert.Matches("local +model.alias.move .* done .*version 2 .proposed by omar", log);
        Assert.Matches("model.alias.move .* done .*version 3 .*submitted by omar", log);
        Assert.Matches("model.alias.move .* refused .*already applied", log);
        Assert.Contains("submitted by omar", (await OmlAsync("model", "show", "m")).GetRawText());
        Assert.Contains(
            "try --subject model/churn",
            (await CasesSilo.OmlAt(_url, "audit", "list", "--subject", "churn")).Error
        );

        // Callers without a key cannot be distinguished, so they may approve their own proposals.
        await TrainAsync("");
        await PromoteAsync(4, []);
        await OmlAsync("model", "approve", "m@4");

        async Task<string> PromoteAsync(int version, string[] caller)
        {
            var file = await WriteAsync("p.yaml", $"{{ model: m@{version}, if: any }}");
            string[] args = ["task", "create", "promote", file, "--follow", .. caller];
            return (await CasesSilo.OmlAt(_url, args)).Done().Out;
        }
    }

    private static async Task<JsonElement> WaitForAsync(HttpClient http, string path)
    {
        for (var attempt = 0; attempt < 3_000; attempt++)
        {
            using var response = await http.GetAsync(path, Token);
            if (response.IsSuccessStatusCode)
                return JsonSerializer.Deserialize<JsonElement>(
                    await response.Content.ReadAsStringAsync(Token)
                );
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Token);
        }
        throw new TimeoutException($"{path} did not appear.");
    }

    private async Task<JsonElement> TrainAsync(string more)
    {
        var config =
            $"{{ model: m, dataset: rows, input_features: all, output_features: [{{ name: y, type: binary }}], model_type: trees, trees: {{ num_iterations: 10 }}{more} }}";
        return await OmlAsync("train", await WriteAsync("m.yaml", config), "--follow");
    }

    private async Task<JsonElement> OmlAsync(params string[] args) =>
        (await CasesSilo.OmlAt(_url, [.. args, "--json"])).Done().Json;

    private async Task<string> WriteAsync(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        await File.WriteAllTextAsync(path, text, Token);
        return path;
    }
}
