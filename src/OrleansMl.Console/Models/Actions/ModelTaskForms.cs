using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Comparisons;
using OrleansMl.Core.Effects;
using OrleansMl.Core.Models;
using OrleansMl.Core.Quantization;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Comparisons;
using OrleansMl.Services.Work;

namespace OrleansMl.Console.Models.Actions;

/// <summary>Promotes and quantizes a version. Each field is a key of the task's document, and an option of the command.</summary>
internal static class ModelTaskForms
{
    private const string SeenAliases = "aliases";

    private static readonly FormField Dataset = new("dataset", "Dataset to score on")
    {
        Placeholder = "the training dataset",
    };

    private static readonly FormField Split = new("split", "Split")
    {
        Choices = [("", "test"), ("validation", "validation"), ("all", "all rows")],
    };

    private static readonly FormField Condition = new("if", "Promote it")
    {
        Choices =
        [
            ("", "if it is significantly better, or is an update that is not clearly worse"),
            ("better", "if it is significantly better than the current version"),
            ("no_regression", "unless it is clearly worse than the current version"),
            ("any", "without a comparison"),
        ],
    };

    public static Task<ActionForm> PromoteAsync(HttpContext context, ModelSnapshot model) =>
        Task.FromResult<ActionForm>(
            new($"Promote a version of {model.Name}", "Promote", ModelActionPages.PageOf(model))
            {
                Description =
                    "A task compares the version with the one that has the alias, loads it on every serving silo, and then moves the alias.",
                Fields =
                [
                    ModelActionPages.VersionField(model, model.LatestVersion),
                    new("alias", "Alias") { Placeholder = "champion" },
                    Condition,
                    Dataset,
                    Split,
                    Rules("Further conditions", "accuracy >= 0.9"),
                    CallerConfirmation.Field,
                    FormField.Seen(SeenAliases, JsonSerializer.Serialize(model.Aliases)),
                ],
                Plan = input => PlanPromotionAsync(context, input, model),
            }
        );

    public static Task<ActionForm> QuantizeAsync(HttpContext context, ModelSnapshot model) =>
        Task.FromResult<ActionForm>(
            new($"Quantize a version of {model.Name}", "Quantize", ModelActionPages.PageOf(model))
            {
                Description =
                    "A task registers an INT8 version, and compares its size, speed and scores with the original's.",
                Fields =
                [
                    ModelActionPages.VersionField(model, VersionReferences.NumberOf(model, "")),
                    Dataset,
                    Split,
                    Rules("Make it the champion if", "accuracy >= champion.accuracy - 0.01"),
                ],
                Plan = input => PlanQuantizationAsync(context, input, model),
            }
        );

    private static async Task<ActionPlan> PlanPromotionAsync(
        HttpContext context,
        ActionInput input,
        ModelSnapshot model
    )
    {
        var alias = input.Text("alias") ?? "champion";
        var seen = JsonSerializer.Deserialize<Dictionary<string, int>>(input[SeenAliases]);
        var expected = seen?.GetValueOrDefault(alias) ?? 0;
        var plan = Plan(context, input, model, PromoteWork.Kind, expected);
        var version = ModelActionPages.ReadVersion(input, model).Version;
        if (model.Aliases.GetValueOrDefault(alias) != version)
            new ServingGate(model).RequireSeen(alias, expected);

        var warning = await context
            .RequestServices.GetRequiredService<ModelReader>()
            .FindCallerWarningAsync(model, alias, version, context.RequestAborted);

        CallerConfirmation.Require(warning, input.Flag(CallerConfirmation.Field.Name));
        var preview = await context.PreviewAsync(new ModelChange(model.Name, version, alias));
        return plan with { Warnings = [.. preview.Effects.Select(effect => $"{effect}")] };
    }

    private static async Task<ActionPlan> PlanQuantizationAsync(
        HttpContext context,
        ActionInput input,
        ModelSnapshot model
    )
    {
        var version = await context
            .RequestServices.GetRequiredService<ModelReader>()
            .FindVersionAsync(
                Caller.Of(context),
                model.Name,
                ModelActionPages.ReadVersion(input, model).Version,
                context.RequestAborted
            );

        return QuantizationObstacles.Find(version) is { } obstacle
            ? throw new InvalidInputException(obstacle)
            : Plan(context, input, model, QuantizeDocument.Kind);
    }

    private static FormField Rules(string label, string example) =>
        new("when", label, FormFieldKind.Lines)
        {
            Hint = $"Optional. One rule per line, such as {example}",
        };

    private static ActionPlan Plan(
        HttpContext context,
        ActionInput input,
        ModelSnapshot model,
        string kind,
        int? expected = null
    )
    {
        var version = $"{ModelActionPages.ReadVersion(input, model)}";
        var command = new ShellCommand($"oml model {kind}").Add(version);
        var keys = new Dictionary<string, object>(StringComparer.Ordinal) { ["model"] = version };
        foreach (
            var field in input.Form.Fields.Where(each =>
                each.Name is not ("version" or SeenAliases) && each != CallerConfirmation.Field
            )
        )
        {
            if (input.Text(field.Name) is not { } text)
                continue;

            var isList = field.Kind is FormFieldKind.Lines;
            keys[field.Name] = isList ? input.Items(field.Name) : text;
            command.Repeat($"--{field.Name}", isList ? input.Items(field.Name) : [text]);
        }

        if (expected is { } holder)
            keys["expected"] = holder;

        var document = JsonSerializer.Serialize(keys, PolicyJson.Readable);
        var kinds = context.RequestServices.GetRequiredService<WorkKinds>();
        WorkKind.Find(kinds.All, kind, fromOutside: true).Check(document);
        return new(command, () => SubmitAsync(context, input, kind, document));
    }

    private static async Task SubmitAsync(
        HttpContext context,
        ActionInput input,
        string kind,
        string document
    )
    {
        var task = await ApiCalls.SendAsync<WorkSnapshot>(
            context,
            new("POST", "work/{name}", kind)
            {
                Query = [("workId", $"{kind}-{input.Id}")],
                Yaml = document,
            }
        );
        input.Redirect($"work/{task.Id}");
    }
}
