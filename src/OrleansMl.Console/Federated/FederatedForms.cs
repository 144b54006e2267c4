using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.ActionForms;
using OrleansMl.Console.Layout;
using OrleansMl.Console.Security;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Routes;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Federated;

/// <summary>Starts a federated job, and issues the token with which devices register.</summary>
internal static class FederatedForms
{
    private const string Document = "definition";

    private static readonly (string, string) Parent = ("Federated jobs", "federated");

    public static async Task<ActionForm> StartAsync(HttpContext context)
    {
        var start = QueryReading.Text(context.Request, "start")?.Split('@', 2)
            is [var name, .. var rest]
            ? await ApiCalls.SendAsync<ModelVersionSnapshot>(
                context,
                new(
                    "GET",
                    "models/{model}/versions/{reference}",
                    name,
                    rest is [var version] ? version : "latest"
                )
            )
            : null;
        return new("Start a federated job", "Start the job", Parent)
        {
            Description =
                "Devices train the model on their own data and mask their updates. The cluster sees only each round's sum.",
            Fields =
            [
                new(Document, "Job definition (YAML)", FormFieldKind.Yaml)
                {
                    Default = WriteTemplate(start),
                    IsRequired = true,
                },
            ],
            IsTemplate = start is null,
            Plan = input => PlanJobAsync(context, input),
        };
    }

    public static ActionForm Enroll(HttpContext context) =>
        new("Enroll devices", "Create the token", Parent)
        {
            Description =
                "Devices register with an enrolment token. Any number of them can use it until it expires.",
            Fields =
            [
                new("project", "Project")
                {
                    Choices =
                    [
                        .. context
                            .RequestServices.GetRequiredService<IProjects>()
                            .Names.Where(project =>
                                Caller
                                    .Of(context)
                                    .Grant.Has(OperationAccess.EnrollDevices.Any, project)
                            )
                            .Select(project => (project, project)),
                    ],
                },
                new("days", "Valid for, in days", FormFieldKind.Number) { Placeholder = "30" },
                new("labels", "Labels of the devices", FormFieldKind.Lines)
                {
                    Hint =
                        "Optional. One per line, such as region=eu. A job can select devices by them.",
                },
            ],
            Plan = input => Task.FromResult(PlanToken(context, input)),
        };

    private static string WriteTemplate(ModelVersionSnapshot? start)
    {
        var model = start?.Id.Name ?? "my-model";
        var evaluation = start?.Lineage.Dataset is { } dataset
            ? $"evaluation: {{ dataset: {dataset}, split: test }}"
            : "# evaluation: { dataset: my-dataset, split: test }";
        return $$"""
            name: {{model}}-federated
            model:
              start: {{start?.Id.ToString() ?? model}}
              register_as: {{model}}-federated

            # A round asks `size` devices, and needs `quorum` updates.
            cohort: { size: 10, quorum: 8, deadline_seconds: 600 }
            work: { epochs: 1, batch: 10, learning_rate: 0.05 }
            {{evaluation}}
            stop: { rounds: 20 }

            """;
    }

    private static async Task<ActionPlan> PlanJobAsync(HttpContext context, ActionInput input)
    {
        var yaml = input[Document];
        var spec = await ApiCalls.SendAsync<FederatedSpec>(
            context,
            new("POST", "federated/check") { Yaml = yaml }
        );
        return new(new ShellCommand("oml federated-job create -").Input(yaml), SubmitAsync)
        {
            Summary =
                $"The definition is valid. The job {spec.Name} "
                + (
                    spec.Stop.Rounds == 0
                        ? "measures on the devices, and trains no model."
                        : $"trains {spec.Model.RegisterAs} for up to {Plurals.Count(spec.Stop.Rounds, "round")}."
                ),
        };

        async Task SubmitAsync()
        {
            var job = await ApiCalls.SendAsync<FederatedJobSnapshot>(
                context,
                new("POST", "federated/jobs") { Yaml = yaml }
            );
            input.Redirect($"federated/{job.Spec.Name}");
        }
    }

    private static ActionPlan PlanToken(HttpContext context, ActionInput input)
    {
        var request = new EnrolmentRequest
        {
            Project = input.Text("project"),
            ExpiresInSeconds = input.Number("days") * TimeSpan.SecondsPerDay,
            Labels = ReadLabels(input),
        };
        var page = context.Request;
        var gateway = $"{page.Scheme}://{page.Host}{page.PathBase}";
        var needsKey = context.RequestServices.GetRequiredService<ConsoleSessions>().IsRequired;
        var command = new ShellCommand(needsKey ? "curl -H \"X-Api-Key: $OML_API_KEY\"" : "curl")
            .Add($"{gateway}/api/v1/federated/enrolments")
            .Option("-d", JsonSerializer.Serialize(request, ContractsJson.Options));
        return new(command, IssueAsync);

        async Task IssueAsync()
        {
            var issued = await ApiCalls.SendAsync<EnrolmentResponse>(
                context,
                new("POST", "federated/enrolments") { Json = request }
            );
            await Page.WriteAsync<EnrolmentToken>(
                context,
                new()
                {
                    [nameof(EnrolmentToken.Token)] = issued.Token,
                    [nameof(EnrolmentToken.Labels)] = issued.Labels,
                    [nameof(EnrolmentToken.ExpiresAt)] = issued.ExpiresAt,
                    [nameof(EnrolmentToken.Address)] = gateway,
                }
            );
        }
    }

    private static Dictionary<string, string>? ReadLabels(ActionInput input)
    {
        var labels = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var line in input.Items("labels"))
        {
            if (
                line.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value]
                || !labels.TryAdd(name, value)
            )
                throw RequestException.Invalid(
                    $"Labels of the devices: expected NAME=VALUE, with each name once, got '{line}'."
                );
        }

        return labels.Count == 0 ? null : labels;
    }
}
