using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Work;
using static OrleansMl.Cases.Tests.Projects.ProjectsSilo;

namespace OrleansMl.Cases.Tests.Projects;

// Approval needs a silo with credentials, so these tests share the one with projects.
[Collection(nameof(SharedProjectsSilo))]
public sealed class SelfApprovalTests(ProjectsSilo silo)
{
    private const string ProposeScript = """
        import os, sys, urllib.request
        url = f"{os.environ['OML_URL']}/api/v1/models/{sys.argv[1]}/versions/2/propose"
        headers = {"Authorization": f"Bearer {os.environ['OML_API_KEY']}", "Content-Type": "application/json"}
        urllib.request.urlopen(urllib.request.Request(url, b"{}", headers))
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("command")]
    [InlineData("grain-call")]
    [InlineData("resumed-task")]
    [InlineData("manual-flow")]
    [InlineData("triggered-flow")]
    [InlineData("backfill")]
    [InlineData("script-in-flow")]
    [InlineData("run")]
    [InlineData("run-with-report")]
    [InlineData("search")]
    public async Task Nobody_approves_a_proposal_that_they_caused_under_any_identity(string cause)
    {
        Assert.SkipWhen(
            cause is "script-in-flow" && !File.Exists("/usr/bin/python3"),
            "needs /usr/bin/python3"
        );
        var model = $"shop.own-{cause}";
        var ann = silo.SignIn("ann-in-the-cli", objectId: "a1");

        // A trained version is not promoted over an imported one, which accepts more inputs.
        if (cause is "run" or "run-with-report" or "search")
            (
                await silo.Shop.OmlAsync(
                    $"train {silo.Write($"{model}.yaml", $"{{ {TrainingOf(model)} }}")} --follow"
                )
            ).Done();
        else
            await CopyVersionAsync(model);
        await silo.Root.SucceedAsync($"PUT models/{model}/review", """{"isRequired":true}""");

        await CauseProposalAsync(cause, model, ann);
        while (
            (await ann.SucceedAsync($"GET models/{model}"))
                .GetProperty("proposals")
                .GetArrayLength() == 0
        )
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Token);

        var approve = $"POST models/{model}/versions/2/approve";
        const string Body = """{"keepsAlias":true}""";
        foreach (var same in new[] { ann, silo.SignIn("ann-in-the-console", objectId: "A1") })
            await same.FailAsync(
                HttpStatusCode.Conflict,
                "someone else must approve",
                approve,
                Body
            );
        await silo.SignIn("bob", objectId: "b2").SucceedAsync(approve, Body);
    }

    private async Task CauseProposalAsync(string cause, string model, ApiCaller ann)
    {
        var promotion = $"{{ model: {model}@2, if: any }}";
        var steps = $"steps: {{ promote: {{ do: promote, with: {promotion} }} }}";
        var training = TrainingOf(model);
        if (cause is not ("run" or "run-with-report" or "search" or "resumed-task"))
            await CopyVersionAsync(model);

        switch (cause)
        {
            case "command":
                await ann.SucceedAsync(
                    $"POST models/{model}/versions/2/propose",
                    """{"reason":""}"""
                );
                break;
            case "grain-call":
                using (var host = await silo.ConnectAsync(ann))
                {
                    await host
                        .Services.GetRequiredService<IGrainFactory>()
                        .GetGrain<IWorkGrain>(model)
                        .SubmitAsync(
                            new WorkSpec { Kind = "promote", Document = promotion },
                            Token
                        );
                    await host.StopAsync(Token);
                }
                break;
            case "resumed-task":
                // The run fails, because the version does not exist yet.
                await silo.Shop.SucceedAsync($"PUT flows/{model}", $"{{ {steps} }}");
                var run =
                    $"work/{(await silo.Shop.SucceedAsync($"POST flows/{model}/run")).GetProperty("job")}";
                await silo.Shop.WaitAsync(run);
                await CopyVersionAsync(model);
                await ann.SucceedAsync($"POST {run}/resume");
                break;
            case "manual-flow":
                await silo.Shop.SucceedAsync($"PUT flows/{model}", $"{{ {steps} }}");
                await ann.SucceedAsync($"POST flows/{model}/run");
                break;
            case "triggered-flow":
                await ann.SucceedAsync(
                    $"PUT flows/{model}",
                    $"{{ triggers: [{{ dataset: {model} }}], {steps} }}"
                );
                (await silo.Shop.OmlAsync($"dataset import {model} {silo.Carriers}")).Done();
                break;
            case "backfill":
                await silo.Shop.SucceedAsync(
                    $"PUT flows/{model}",
                    $"{{ schedule: {{ cron: '0 0 1 1 *' }}, {steps} }}"
                );
                await ann.SucceedAsync(
                    $"POST flows/{model}/backfill",
                    """{"from":"2024-12-31T00:00:00Z","until":"2025-01-02T00:00:00Z"}"""
                );
                break;
            case "script-in-flow":
                var script = JsonSerializer.Serialize(
                    new
                    {
                        entry = "propose.py",
                        source = ProposeScript,
                        args = new[] { model },
                    }
                );
                await silo.Shop.SucceedAsync(
                    $"PUT flows/{model}",
                    $"{{ steps: {{ propose: {{ do: script, with: {script} }} }} }}"
                );
                await ann.SucceedAsync($"POST flows/{model}/run");
                break;
            case "run" or "run-with-report":
                var rule = cause is "run" ? "accuracy >= 0" : "performance.accuracy >= 0";
                await ann.SucceedAsync(
                    "POST runs",
                    $"{{ {training}, promotion: {{ when: ['{rule}'] }} }}"
                );
                break;
            default:
                await ann.SucceedAsync(
                    $"POST work/search?workId={model}",
                    $"{{ training: {{ {training}, promotion: {{ when: ['accuracy >= 0'] }} }}, trials: 1, ensemble: 1 }}"
                );
                break;
        }
    }

    private static string TrainingOf(string model) =>
        $"model: {model}, dataset: shop.parcels, {Trees}";

    /// <summary>Registers the shop's model as the next version of another model, which is much faster than training one.</summary>
    private async Task CopyVersionAsync(string model)
    {
        var file = Path.Combine(silo.Inbox, "late.onnx");
        if (!File.Exists(file))
            (await silo.Shop.OmlAsync($"model export shop.late@1 {file}")).Done();
        (await silo.Shop.OmlAsync($"model import {model} {file}")).Done();
    }
}
