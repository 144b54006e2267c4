using System.Buffers.Text;
using System.Net;
using System.Net.Http.Json;
using AngleSharp.Dom;
using OrleansMl.Client.Models;
using OrleansMl.Console.ActionForms;
using OrleansMl.Console.Tests.Operations;
using OrleansMl.Console.Tests.Sweep;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Console.Tests.ActionForms;

public sealed class ActionSweep(SweepSite site, Browser browser)
    : PageSweep<ActionSweep>(site, browser),
        ISweptArea
{
    public static SweptPage[] Pages =>
        [
            new("import-model"),
            new("train/editor?dataset={p}.rows&target=side"),
            new("models/{p}.rolling/promote?when={typed}", "typed"),
            new("models/{p}.rolling/quantize"),
            new("models/{p}.rolling/canary"),
            new("models/{p}.rolling/end-canary?reason={typed}", "typed"),
            new("models/{p}.rolling/monitoring"),
            new("models/{p}.rolling/retraining?key={typed}", "typed"),
            new("models/{p}.rolling/retrain"),
            new("models/{p}.rolling/publish"),
            new("new-federated-job?start={p}.model"),
            new("enroll-devices"),
            new("storage"),
            new("retention"),
            new("retention/remove"),
            new("retention/apply"),
            new("erase"),
            new("erasures", "identifier"),
            new("erasures/{p}.ticket", "identifier"),
            new("erasures/{p}.ticket/apply"),
        ];

    private string Gateway => $"{new Uri(Site.Console, "..")}";

    static async Task ISweptArea.SeedAsync(SweepProject project)
    {
        var (client, model) = (project.Client, $"{project}.rolling");
        project.Values["typed"] = project.Hostile("typed");
        var onnx = await project.WriteAsync("rolling.onnx", "");
        await client.Models.DownloadAsync(
            $"{project}.model",
            "1",
            ModelFile.Onnx,
            onnx,
            project.Token
        );
        for (var version = 1; version <= 2; version++)
            await client.Models.ImportAsync(model, onnx, cancellationToken: project.Token);

        using var alias = new StringContent("""{"version": 1}""", null, "application/json");
        using var moved = await project.Http.PutAsync(
            $"api/v1/models/{model}/aliases/champion",
            alias,
            project.Token
        );
        moved.EnsureSuccessStatusCode();
        await client.Models.SetServingAsync(
            model,
            new ServingPolicy { Traffic = new() { Canary = new CanaryPolicy { Version = "2" } } },
            cancellationToken: project.Token
        );
        await client.Deletion.SetRetentionAsync(
            new(DeletionKinds.Model, model),
            new() { KeepLast = 5 },
            project.Token
        );
        var erasure = await client.Erasures.SubmitAsync(
            new ErasureRequest
            {
                Id = "ticket",
                Project = project.Name,
                Columns = [project.Hostile("identifier")],
                Values = ["nobody@example.com"],
            },
            project.Token
        );
        await client.Erasures.WaitAsync(erasure.Id, project.Token);
    }

    [Fact]
    public async Task A_users_text_reaches_the_program_of_a_command_unchanged()
    {
        const string text = "it's \"$HOME\" `id` \\ *\nEOF\necho escaped";
        var command = new ShellCommand("show() { printf '%s|' \"$@\"; cat; }; show")
            .Option("--reason", text)
            .Option("--name", "-x")
            .Input(text);

        var (_, output) = await Terminal.RunAsync($"{command}", Gateway, "", ".");

        Assert.Equal($"--reason|{text}|--name=-x|{text}", output);
    }

    [Fact]
    public async Task A_form_does_not_act_on_a_canary_or_a_champion_that_it_did_not_show()
    {
        const string model = "shop.contested";
        var models = Site.Own.Client.Models;
        var onnx = await Site.Own.WriteAsync("contested.onnx", "");
        await models.DownloadAsync("shop.model", "1", ModelFile.Onnx, onnx, Token);
        for (var version = 1; version <= 3; version++)
            await models.ImportAsync(model, onnx, cancellationToken: Token);
        await models.MoveAliasAsync(model, "champion", 3, cancellationToken: Token);
        await models.MoveAliasAsync(model, "champion", 1, cancellationToken: Token);
        await models.ProposeAsync(model, "3", cancellationToken: Token);
        await StartCanaryAsync("3");
        var end = await Site.Viewer.OpenAsync($"models/{model}/end-canary");
        var start = await Site.Viewer.OpenAsync($"models/{model}/canary");
        var promote = await Site.Viewer.OpenAsync($"models/{model}/promote");
        var page = await Site.Viewer.OpenAsync($"models/{model}");

        await StartCanaryAsync("2");

        var conflict = HttpStatusCode.Conflict;
        var changed = await SubmitAsync(end, "run", new() { ["decision"] = "promote" }, conflict);
        await SubmitAsync(start, "run", new() { ["version"] = "3" }, conflict);
        Assert.Equal(1, (await models.GetAsync(model, Token)).Aliases["champion"]);
        Assert.Contains("suspended since the rollback from version 3 to 1", page.Words());

        await SubmitAsync(changed, "run", new() { ["decision"] = "promote" });
        await SubmitAsync(promote, "run", new() { ["version"] = "3" }, conflict);
        await Site.Viewer.SubmitAsync(
            page,
            "/review",
            new() { ["decision"] = "approve" },
            conflict
        );
        Assert.Equal(2, (await models.GetAsync(model, Token)).Aliases["champion"]);

        Task StartCanaryAsync(string version) =>
            models.SetServingAsync(
                model,
                new() { Traffic = new() { Canary = new() { Version = version } } },
                cancellationToken: Token
            );
    }

    [Fact]
    public async Task A_retention_policy_is_set_only_with_the_values_whose_effect_was_shown()
    {
        var file = await Site.Own.WriteAsync("aging.csv", "x\n1\n2\n");
        for (var version = 1; version <= 3; version++)
            await Site.Own.Client.Datasets.ImportAsync(
                "shop.aging",
                [file],
                cancellationToken: Token
            );
        Dictionary<string, string> values = new()
        {
            ["kind"] = "dataset",
            ["name"] = "shop.aging",
            ["keep-last"] = "2",
        };

        var review = await SubmitAsync(await Site.Viewer.OpenAsync("retention"), "review", values);
        Assert.Equal(["dataset 'shop.aging@1'"], ListDatasets(review));

        values["keep-last"] = "1";
        review = await SubmitAsync(review, "run", values);
        Assert.Equal(["dataset 'shop.aging@1'", "dataset 'shop.aging@2'"], ListDatasets(review));
        Assert.DoesNotContain(await Site.Own.Client.Deletion.ListRetentionAsync(Token), setting =>
            setting.Resource.Name == "shop.aging"
        );

        await Site.Own.Client.Datasets.ImportAsync("shop.aging", [file], cancellationToken: Token);
        review = await SubmitAsync(
            await SubmitAsync(review, "run", values, HttpStatusCode.Conflict),
            "review",
            values
        );
        Assert.Contains("dataset 'shop.aging@3'", ListDatasets(review));

        var storage = await SubmitAsync(review, "run", values);
        Assert.Contains("keep the last 1", storage.RowWith("shop.aging"));
        await AssertRunsAsync(review);

        var expired = await SubmitAsync(
            await Site.Viewer.OpenAsync("retention/apply"),
            "review",
            []
        );
        await SubmitAsync(expired, "run", []);
        Assert.Equal([4], (await Site.Own.Client.Datasets.GetAsync("shop.aging", Token)).Versions);
        await AssertRunsAsync(
            await Site.Viewer.OpenAsync("retention/remove?kind=dataset&name=shop.aging")
        );
    }

    [Fact]
    public async Task A_federated_job_starts_from_the_editor_and_a_device_registers_with_the_token()
    {
        var editor = await Site.Viewer.OpenAsync("new-federated-job?start=shop.model");
        var yaml = editor.QuerySelector("textarea")!.TextContent;

        var rejected = await SubmitAsync(
            editor,
            "run",
            new() { ["definition"] = yaml.Replace("quorum:", "quorom:") },
            HttpStatusCode.BadRequest
        );
        Assert.Contains("Line 7", rejected.QuerySelector("#action-errors")!.Words());
        var job = await SubmitAsync(editor, "run", new() { ["definition"] = yaml });
        Assert.Equal("shop.model-federated", job.QuerySelector("h1")!.TextContent);
        await AssertRunsAsync(editor);

        var form = await Site.Viewer.OpenAsync("enroll-devices?labels=region=eu");
        var issued = await SubmitAsync(
            form,
            "run",
            new() { ["project"] = "shop", ["labels"] = "region=eu" }
        );
        using var device = new HttpClient
        {
            DefaultRequestHeaders =
            {
                Authorization = new("Bearer", issued.QuerySelector("pre")!.TextContent),
            },
        };
        using var body = JsonContent.Create(
            new { secret = Base64Url.EncodeToString(new byte[32]) }
        );
        using var registered = await device.PostAsync($"{Gateway}fl/v1/devices", body, Token);
        Assert.True(
            registered.IsSuccessStatusCode,
            await registered.Content.ReadAsStringAsync(Token)
        );
        Assert.Contains("\"region\":\"eu\"", await AssertRunsAsync(form));
        await AssertRunsAsync(await Site.Viewer.OpenAsync("federated/shop.model-federated/cancel"));
    }

    [Fact]
    public async Task A_quantization_ends_on_a_page_that_compares_the_versions()
    {
        var (client, run) = (Site.Own.Client, new TrainingRunId("shop.wide"));
        await client.Runs.SubmitAsync(
            """
            model: shop.wide
            dataset: shop.rows@1
            input_features: [{ name: x, type: number }]
            output_features: [{ name: side, type: category }]
            combiner: { type: concat, hidden: [64, 64] }
            trainer: { epochs: 1 }
            """,
            run,
            Token
        );
        await client.Runs.WaitAsync(run, Token);

        var form = await Site.Viewer.OpenAsync("models/shop.wide/quantize");
        var page = await SubmitAsync(form, "run", new() { ["version"] = "1" });
        var id = page.QuerySelector("code")!.TextContent;
        await Site.Own.WaitForTaskAsync(id);

        var result = await Site.Viewer.OpenAsync($"work/{id}");
        Assert.Contains("INT8 version shop.wide@2 of shop.wide@1", result.Words());
        await AssertRunsAsync(form);
    }

    private static IEnumerable<string> ListDatasets(IElement review) =>
        review
            .QuerySelectorAll(".action-items li")
            .Select(item => item.TextContent)
            .Where(item => item.StartsWith("dataset", StringComparison.Ordinal));

    private Task<IElement> SubmitAsync(
        IElement page,
        string step,
        Dictionary<string, string> values,
        HttpStatusCode status = HttpStatusCode.OK
    )
    {
        Dictionary<string, string> fields = new(values) { ["step"] = step };
        foreach (var hidden in page.QuerySelectorAll("#action-preview input[type=hidden]"))
            fields[hidden.GetAttribute("name")!] = hidden.GetAttribute("value") ?? "";

        return Site.Viewer.SubmitAsync(
            page,
            page.QuerySelector("#action-form")!.GetAttribute("action")!,
            fields,
            status
        );
    }

    private async Task<string> AssertRunsAsync(IElement page)
    {
        var command = page.QuerySelector(".equivalent code")!.TextContent;
        var (code, output) = await Terminal.RunAsync(command, Gateway, ConsoleWorld.Key, ".");
        Assert.True(code == 0, $"{command}\n{output}");
        return output;
    }
}
