using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Outcomes;

namespace OrleansMl.Console.Models.Actions;

/// <summary>Turns continuous training on and off, and starts its cycles.</summary>
internal static class RetrainingForms
{
    private const string Route = "models/{model}/retraining";
    private const string Accept = "accept";
    private const string Stop = "stop";

    public static async Task<ActionForm> ConfigureAsync(HttpContext context, ModelSnapshot model)
    {
        var served = await context
            .RequestServices.GetRequiredService<IGrainFactory>()
            .GetGrain<IModelGrain>(model.Name)
            .GetVersionAsync(VersionReferences.Resolve(model, "").Version, context.RequestAborted);
        if (served is not null && TopicTask.Find(served) is { } task)
            return new(
                $"Continuous training of {model.Name}",
                "Turn on continuous training",
                ModelActionPages.PageOf(model)
            )
            {
                Description =
                    $"Every few minutes, the model learns the new events of the topic '{task.Topic}'. An update that is not clearly worse becomes the champion.",
                Fields = [],
                Plan = input =>
                    Task.FromResult(
                        Plan(
                            context,
                            input,
                            Retrain(model.Name).Add("--continuous"),
                            new("PUT", Route, model.Name) { Json = new RetrainingPolicy() }
                        )
                    ),
            };

        var serving = await ApiCalls.SendAsync<ServingPolicySnapshot>(
            context,
            new("GET", "models/{model}/serving", model.Name)
        );
        var current = serving.Policy.Retraining ?? new() { IsStopped = true };
        return new(
            $"Continuous training of {model.Name}",
            current.IsStopped ? "Turn on continuous training" : "Save",
            ModelActionPages.PageOf(model)
        )
        {
            Description =
                "The model's inputs are stored, and each prediction with an outcome becomes a training row. An update that is not clearly worse becomes the champion.",
            Fields = DescribeFields(current),
            Plan = input => Task.FromResult(PlanSettings(context, input, model.Name, current)),
        };
    }

    public static async Task<ActionForm> ControlAsync(HttpContext context, ModelSnapshot model)
    {
        var status = await ApiCalls.SendAsync<RetrainingStatus>(
            context,
            new("GET", Route, model.Name)
        );
        List<(string Value, string Text)> choices =
        [
            ("", $"Run a cycle on all {(status.Topic is null ? "outcomes" : "events")} now"),
        ];
        if (status.Topic is not null)
            choices.Add((Accept, "Resume the updates after a rollback"));
        if (status.HeldRows > 0)
            choices.Add((Accept, "Learn the held rows of the last incident, whose change is real"));

        choices.Add((Stop, "Turn continuous training off"));
        return new($"Retrain {model.Name}", "Apply", ModelActionPages.PageOf(model))
        {
            Description = status.Topic is not null
                ? status.Summary
                : $"{status.Summary} The dataset '{status.Dataset}' has {Plurals.Count(status.Rows, "outcome")}, and '{status.HeldDataset}' has {status.HeldRows:N0}.",
            Fields = [new("decision", "Action") { Choices = choices }],
            Plan = input => Task.FromResult(PlanControl(context, input, model.Name)),
        };
    }

    private static FormField[] DescribeFields(RetrainingPolicy current) =>
        [
            new("key", "Key column")
            {
                Default = current.Key,
                Hint = "Optional. Outcomes can be reported by its value, such as an order number.",
            },
            new("keep", "Further columns to store")
            {
                Default = string.Join(", ", current.Keep),
                Hint =
                    "Separated by commas. Name a person's key, so that an erasure finds the rows.",
            },
            new("wait", "Waiting time for an outcome")
            {
                Default = current.WaitSeconds is { } seconds
                    ? DurationText.Format(TimeSpan.FromSeconds(seconds))
                    : null,
                Placeholder = "60d",
            },
            new("default-outcome", "Outcome after that time")
            {
                Default = current.DefaultOutcome,
                Placeholder = "none",
                Hint = "For outcomes of which only one kind is reported, such as clicks.",
            },
            new("min-outcomes", "Outcomes that start a cycle", FormFieldKind.Number)
            {
                Default = $"{current.MinOutcomes}",
                Placeholder = "a twentieth of the rows",
                IsAdvanced = true,
            },
            new("durable", "Store each prediction before its response")
            {
                Default = current.Durable switch
                {
                    true => "true",
                    false => "false",
                    null => null,
                },
                Choices =
                [
                    ("", "unless the database is down"),
                    ("true", "always"),
                    ("false", "never"),
                ],
                IsAdvanced = true,
            },
        ];

    private static ActionPlan PlanSettings(
        HttpContext context,
        ActionInput input,
        string model,
        RetrainingPolicy current
    )
    {
        var policy = current with
        {
            Key = input.Text("key"),
            Keep = input.Items("keep", ','),
            WaitSeconds = input.Text("wait") is { } wait ? ReadSeconds(wait) : null,
            DefaultOutcome = input.Text("default-outcome"),
            MinOutcomes = input.Integer("min-outcomes") ?? current.MinOutcomes,
            Durable = input.Text("durable") is { } durable ? durable is "true" : null,
        };
        var command = Retrain(model).Add("--continuous");
        foreach (var field in input.Form.Fields.Where(field => field.Kind is FormFieldKind.Text))
        {
            // The command keeps a setting that it does not name, and removes an empty one.
            if (input.Text(field.Name) is null && field.Default is [_, ..])
                command.Add($"--{field.Name}", "");
            else
                command.Option($"--{field.Name}", input.Text(field.Name));
        }

        command.Option("--min-outcomes", policy.MinOutcomes);
        return Plan(context, input, command, new("PUT", Route, model) { Json = policy });
    }

    private static ActionPlan PlanControl(HttpContext context, ActionInput input, string model)
    {
        if (input["decision"] is Stop)
            return Plan(context, input, Retrain(model).Add("--stop"), new("DELETE", Route, model));

        var request = new RetrainingRequest
        {
            CommandId = input.Id,
            Accept = input["decision"] is Accept,
        };
        return Plan(
            context,
            input,
            Retrain(model).Flag("--accept", request.Accept),
            new("POST", $"{Route}/runs", model) { Json = request }
        );
    }

    private static ActionPlan Plan(
        HttpContext context,
        ActionInput input,
        ShellCommand command,
        ApiRequest request
    ) => new(command, async () =>
        {
            var status = await ApiCalls.SendAsync<RetrainingStatus>(context, request);
            input.Redirect($"models/{status.Model}");
        });

    private static ShellCommand Retrain(string model) =>
        new ShellCommand("oml model retrain").Add(model);

    private static int ReadSeconds(string text) =>
        DurationText.SecondsOf(text) is { } seconds
            ? (int)Math.Min(seconds, int.MaxValue)
            : throw new InvalidInputException(
                $"Waiting time: expected a duration such as 90s, 15m, 12h or 7d, got '{text}'."
            );
}
