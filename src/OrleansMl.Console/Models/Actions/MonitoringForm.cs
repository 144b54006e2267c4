using Microsoft.AspNetCore.Http;
using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Console.Models.Actions;

/// <summary>Turns monitoring on or off. The settings that the form does not show are kept.</summary>
internal static class MonitoringForm
{
    private const string Section = "watch";

    public static async Task<ActionForm> DescribeAsync(HttpContext context, ModelSnapshot model)
    {
        var policy = await PolicyJson.ReadAsync(context, model.Name);
        var isOn = policy.Policy[Section] is not null;
        return new(
            $"Monitoring of {model.Name}",
            isOn ? "Save" : "Turn on monitoring",
            ModelActionPages.PageOf(model)
        )
        {
            Description =
                "Monitoring compares live requests with reference data, and raises alerts on broken inputs and rejected requests.",
            Fields =
            [
                .. isOn
                    ? [new("off", "Turn monitoring off", FormFieldKind.Checkbox)]
                    : Array.Empty<FormField>(),
                Setting("reference", "Reference dataset", "the training dataset") with
                {
                    Kind = FormFieldKind.Text,
                    Hint = "With its version, such as orders@3.",
                },
                Setting("referenceSplit", "Reference split", null) with
                {
                    Choices = [("train", "train"), ("validation", "validation"), ("test", "test")],
                },
                Setting("windowSeconds", "Window, in seconds", "300"),
                Setting("sample", "Fraction of requests", "1"),
            ],
            Plan = input =>
                Task.FromResult(Plan(context, input, policy, isOn && input.Flag("off"))),
        };

        FormField Setting(string key, string label, string? unset) =>
            new(key, label, FormFieldKind.Number)
            {
                Default = policy.Policy[Section]?[key]?.ToString(),
                Placeholder = unset,
            };
    }

    private static ActionPlan Plan(
        HttpContext context,
        ActionInput input,
        PolicyJson policy,
        bool turnsOff
    )
    {
        var watch = policy.CopySection(Section);
        watch["reference"] = input.Text("reference");
        watch["referenceSplit"] = input.Text("referenceSplit");
        watch["windowSeconds"] = input.Integer("windowSeconds");
        watch["sample"] = input.Number("sample");
        var changed = policy.With(Section, turnsOff ? null : watch);
        var command = new ShellCommand("oml model serving")
            .Add(policy.Model, "-")
            .Option("--expected", policy.Revision)
            .Input(changed.Policy.ToJsonString(PolicyJson.Readable));
        return new(command, SaveAsync)
        {
            Warnings = turnsOff
                ?
                [
                    "This also removes the model's alert rules, and stops request logging and quality monitoring.",
                ]
                : [],
        };

        async Task SaveAsync()
        {
            await changed.SaveAsync(context, input.Id);
            input.Redirect($"models/{policy.Model}");
        }
    }
}
