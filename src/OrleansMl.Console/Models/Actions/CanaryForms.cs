using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using OrleansMl.Console.ActionForms;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Console.Models.Actions;

/// <summary>Starts and ends a canary release.</summary>
internal static class CanaryForms
{
    private const string Section = "traffic";
    private const string Champion = "champion";

    private static readonly FormField[] Settings =
    [
        new("alias", "Alias to take over") { Placeholder = Champion },
        new("steps", "Steps, in percent of the traffic") { Placeholder = "1%, 10%, 50%, 100%" },
        new("hold", "Seconds per step", FormFieldKind.Number) { Placeholder = "600" },
        new("requests", "Requests per step", FormFieldKind.Number) { Placeholder = "200" },
        new("errors", "Highest error rate", FormFieldKind.Number) { Placeholder = "0.05" },
    ];

    public static async Task<ActionForm> StartAsync(HttpContext context, ModelSnapshot model)
    {
        var policy = await PolicyJson.ReadAsync(context, model.Name);
        return new(
            $"Start a canary of {model.Name}",
            "Start the canary",
            ModelActionPages.PageOf(model)
        )
        {
            Description =
                "The version gets more of the traffic at each step, and the alias after the last one. It is rolled back if it fails or is slow.",
            Fields =
            [
                ModelActionPages.VersionField(model, model.LatestVersion),
                .. Settings,
                FormField.Seen("revision", policy.Revision),
            ],
            Plan = input => Task.FromResult(PlanStart(context, input, model, policy)),
        };
    }

    public static async Task<ActionForm> EndAsync(HttpContext context, ModelSnapshot model)
    {
        var traffic = await ApiCalls.SendAsync<TrafficSnapshot>(
            context,
            new("GET", "models/{model}/traffic", model.Name)
        );
        var canary = traffic.Canary
            ?? throw new NotFoundException($"Model '{model.Name}' has no canary.");
        return new($"End the canary of {model.Name}", "Apply", ModelActionPages.PageOf(model))
        {
            Description =
                $"The canary is {DisplayFormat.Words(canary.Phase)}. Version {canary.Candidate} gets {DisplayFormat.Share(canary.Share)} of the traffic, and version {canary.Stable} the rest.",
            Fields =
            [
                new("decision", "Decision")
                {
                    Choices =
                    [
                        ("rollback", $"Roll back: version {canary.Stable} serves all requests"),
                        ("promote", $"Promote: version {canary.Candidate} gets the alias now"),
                        ("advance", "Advance to the next step"),
                    ],
                },
                new("reason", "Reason") { Hint = "Recorded with the decision." },
                FormField.Seen("candidate", canary.Candidate),
                FormField.Seen("experiment", traffic.Experiment),
                FormField.Seen("canaryStep", canary.Step),
            ],
            Plan = input => Task.FromResult(PlanEnd(context, input, model.Name)),
        };
    }

    private static ActionPlan PlanStart(
        HttpContext context,
        ActionInput input,
        ModelSnapshot model,
        PolicyJson policy
    )
    {
        var canary = ReadCanary(input, model);
        var traffic = policy.CopySection(Section);
        string[] replaced =
        [
            .. ((string[])["split", "bandit", "canary"]).Where(key =>
                traffic[key] is JsonObject or JsonArray { Count: > 0 }
            ),
        ];

        // The same canary as the stored one would be taken for it, and would not start again.
        var isRepeated = $"{traffic["canary"]?["version"]}" == $"{canary["version"]}";
        Array.ForEach(replaced, key => traffic.Remove(key));
        var cleared = policy.With(Section, traffic);
        traffic["canary"] = canary;
        var started = policy.With(Section, traffic);
        var file = new JsonObject { [Section] = started.CopySection(Section) };
        var command = SetTraffic()
            .Option("--file", "-")
            .Input(file.ToJsonString(PolicyJson.Readable));
        return new(command, SaveAsync)
        {
            Before = isRepeated ? [SetTraffic().Add("--none")] : [],
            Warnings = [.. replaced.Select(key => $"This replaces the model's current {key}.")],
        };

        ShellCommand SetTraffic() => new ShellCommand("oml model traffic set").Add(model.Name);

        async Task SaveAsync()
        {
            long revision = input.Seen("revision");
            if (isRepeated && revision == policy.Revision)
                revision = await cleared.SaveAsync(context, $"{input.Id}-clear");
            await (started with { Revision = revision }).SaveAsync(context, input.Id);
            input.Redirect($"models/{model.Name}");
        }
    }

    private static JsonObject ReadCanary(ActionInput input, ModelSnapshot model)
    {
        var version = ModelActionPages.ReadVersion(input, model).Version;
        var alias = input.Text("alias") ?? Champion;
        if (!model.Aliases.TryGetValue(alias, out var stable))
            throw new ConflictException(
                $"No version has the alias '{alias}', so a canary has nothing to replace. Promote a version first."
            );
        if (stable == version)
            throw new ConflictException(
                $"Version {version} already has the alias '{alias}'. Choose another version."
            );

        JsonNode?[] steps = [.. ReadShares(input).Select(share => (JsonNode)share)];
        return PolicyJson.WithoutNulls(
            new()
            {
                ["version"] = $"{version}",
                ["alias"] = input.Text("alias"),
                ["steps"] = steps.Length == 0 ? null : new JsonArray(steps),
                ["holdSeconds"] = input.Number("hold"),
                ["minRequests"] = input.Integer("requests"),
                ["maxErrorRate"] = input.Number("errors"),
            }
        );
    }

    private static double[] ReadShares(ActionInput input)
    {
        var percentages = input.Percentages("steps");

        // The command and the API take fractions, and nobody wants a rollout whose last step is 1%.
        return percentages is [.., <= 1] && !input["steps"].Contains('%', StringComparison.Ordinal)
            ? throw new InvalidInputException(
                $"Steps: expected percentages, got '{input["steps"]}'. For fractions of the traffic, write {string.Join(", ", percentages.Select(share => $"{share * 100:0.###}%"))}. For percentages this small, add the % sign."
            )
            : Array.ConvertAll(percentages, percent => percent / 100);
    }

    private static ActionPlan PlanEnd(HttpContext context, ActionInput input, string model)
    {
        var action = input.Choice<CanaryAction>("decision");
        var request = new CanaryActionRequest
        {
            Action = action,
            Expected = input.Seen("candidate"),
            ExpectedExperiment = input.Seen("experiment"),
            // Only an advance means something else at another step, and a rollback must not fail because a step ended.
            ExpectedStep = action is CanaryAction.Advance ? input.Seen("canaryStep") : null,
            Reason = input.Text("reason"),
            CommandId = input.Id,
        };
        var command = new ShellCommand("oml model traffic")
            .Add(input["decision"], model)
            .Option("--expected", request.Expected)
            .Option("--reason", request.Reason);
        return new(command, async () =>
        {
            await ApiCalls.SendAsync<TrafficSnapshot>(
                context,
                new("POST", "models/{model}/traffic/canary", model) { Json = request }
            );
            input.Redirect($"models/{model}");
        });
    }
}
