using Microsoft.AspNetCore.Http;
using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Operations;

namespace OrleansMl.Console.NewRuns;

/// <summary>Starts a run from YAML, for what the training form does not offer. It opens with the form's configuration.</summary>
internal static class TrainEditorForm
{
    private const string Document = "configuration";

    public static async Task<ActionForm> DescribeAsync(HttpContext context) =>
        new("Edit a training configuration", "Start training", ("Runs", "runs"))
        {
            Description =
                "Every key of a training configuration works here, such as several targets, warm starts and promotion rules.",
            Fields =
            [
                new(Document, "Training configuration (YAML)", FormFieldKind.Yaml)
                {
                    Default =
                        HttpMethods.IsGet(context.Request.Method)
                        && context.Request.Query.ContainsKey("dataset")
                            ? (await TrainQuery.ReadAsync(context)).ToYaml()
                            : null,
                    IsRequired = true,
                },
            ],
            Plan = input => PlanAsync(context, input),
        };

    /// <summary>Returns the command that starts a run or a search.</summary>
    public static ShellCommand CommandOf(string yaml, bool isSearch) =>
        new ShellCommand(isSearch ? "oml search create -" : "oml train -").Input(yaml);

    private static async Task<ActionPlan> PlanAsync(HttpContext context, ActionInput input)
    {
        var yaml = input[Document];
        var check = await ApiCalls.SendAsync<RunCheck>(
            context,
            new("POST", "runs/check") { Yaml = yaml }
        );
        return new(CommandOf(yaml, isSearch: false), SubmitAsync)
        {
            Summary =
                $"The configuration is valid. It trains {check.Model} on {check.Dataset}, with {Plurals.Count(check.Inputs.Count, "input")}.",
            Warnings = check.Notes,
        };

        async Task SubmitAsync()
        {
            var run = await ApiCalls.SendAsync<TrainingRunSnapshot>(
                context,
                new("POST", "runs")
                {
                    Query = [("runId", TrainPages.IdOf(check.Model, input.Id))],
                    Yaml = yaml,
                }
            );
            input.Redirect($"runs/{run.Id}");
        }
    }
}
