using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Federated.Submission;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Federated.Routes;

/// <summary>Submits a federated job together with the task that simulates its devices. All checks come first, so a rejected request creates neither.</summary>
internal sealed class SimulationEndpoint(
    FederatedSubmission submission,
    DeviceTokens tokens,
    IProjects projects,
    IOptions<DeviceOptions> options
)
{
    private const int MaxFleetLength = 100;
    private const int HashLength = 16;

    public static void Map(IEndpointRouteBuilder routes) =>
        routes
            .MapPost(
                "/api/v1/federated/simulations",
                (SimulationEndpoint endpoint, HttpContext context) => endpoint.SubmitAsync(context)
            )
            .InArea("Federated jobs")
            .Needs(OperationAccess.SubmitTask)
            .ChecksProject()
            .Audited("federated.simulate", "work")
            .WithSummary(
                "Simulate a federated job's devices on compute slots. Repeating the request returns the same task, and resumes it if it failed or was cancelled"
            )
            .WithName("simulateFederatedJob")
            .TakesPriority()
            .Accepts<SimulationRequest>("application/json")
            .Produces<WorkSnapshot>(StatusCodes.Status202Accepted);

    private async Task<IResult> SubmitAsync(HttpContext context)
    {
        var request = await RequestBodies.ReadJsonAsync<SimulationRequest>(context);
        var priority = QueryReading.Priority(context.Request);
        var spec = Read(request);
        var task = await PlanAsync(request, spec, context);
        var job = request.Job is null
            ? await FederatedJobEndpoints.FindAsync(task.Job, context)
            : await SubmitJobAsync(request.Job, context);

        // A deleted job's name can be used again, so the ID also depends on when the job was submitted.
        var document = JsonSerializer.Serialize(task, ContractsJson.Options);
        var hash = ArtifactId.Of(
            JsonSerializer.SerializeToUtf8Bytes(
                new[] { document, $"{job.SubmittedAt.UtcTicks} {priority}" }
            )
        );
        var id = projects.Qualify(
            projects.OwnerOf(task.Job),
            $"{SimulationTask.Kind}-{hash.Hex[..HashLength]}"
        );
        var grain = context.Grain<IWorkGrain>(id);

        // The job exists now, so the task must be submitted even if the caller has left.
        var work = await grain.SubmitAsync(
            new WorkSpec
            {
                Kind = SimulationTask.Kind,
                Document = document,
                Priority = priority,
                SubmittedBy = Caller.Name(context),
            },
            CancellationToken.None
        );
        if (work.Phase > WorkPhase.Succeeded)
            work = await grain.ResumeAsync(CancellationToken.None);

        AuditTrail.AddDetail(context, $"job {task.Job}, {spec.Devices} devices", $"work/{id}");
        context.Response.Headers.Location = $"/api/v1/work/{id}";
        return JsonResults.Of(work, StatusCodes.Status202Accepted);
    }

    private static SimulationSpec Read(SimulationRequest request)
    {
        var spec = SimulationDocument.Parse(request.Simulation ?? "");
        if (spec.Data.Dataset is null)
            throw RequestException.Invalid(
                "data.type: a simulation on the cluster needs 'dataset', got 'files'. Import the files with 'oml dataset import'."
            );
        if (request.Job is null != spec.Job is null)
            throw RequestException.Invalid(
                spec.Job is null
                    ? "job: expected no definition, because the simulation joins a running job."
                    : $"job: expected the content of '{spec.Job}', got nothing."
            );
        return request.Fleet is { Length: 0 or > MaxFleetLength }
            ? throw RequestException.Invalid(
                $"fleet: expected 1 to {MaxFleetLength} characters, got {request.Fleet.Length}."
            )
            : spec;
    }

    private async Task<SimulationTask> PlanAsync(
        SimulationRequest request,
        SimulationSpec spec,
        HttpContext context
    )
    {
        var name = spec.Running ?? FederatedSubmission.Read(request.Job!).Name;
        var reference = ParseDataset(spec.Data.Dataset!);
        Caller.Require(context, ResourceKind.FederatedJob, name);
        projects.Require(name, [ResourceUse.Read(ResourceKind.Dataset, reference.Name)]);
        var labels = RequireEnrolment(
            request.EnrolmentToken,
            spec,
            projects.OwnerOf(name),
            context
        );

        var dataset = await context
            .Grain<IDatasetGrain>(reference.Name)
            .GetVersionAsync(reference.Version, context.RequestAborted)
            ?? throw new NotFoundException(
                $"Dataset {reference}, named in data.name, was not found. Import it first."
            );
        _ = spec.Data.FindColumns(dataset.Schema);

        var job = request.Job is null
            ? (await FederatedJobEndpoints.FindAsync(name, context)).Spec
            : await submission.PlanAsync(
                request.Job,
                known: null,
                model => Caller.RequireModel(context, model),
                Caller.Name(context),
                context.RequestAborted,
                isSimulated: true
            );
        labels = new(
            SimulatedDevices.LabelsFor(job.Cohort, labels).ToDictionary(StringComparer.Ordinal),
            StringComparer.Ordinal
        );
        if (job.Secure?.Mode is SecureMode.Active)
            throw RequestException.Invalid(
                "secure.mode: 'active' needs devices with certified keys, which simulated devices lack."
            );
        return DeviceProjects.IsEligible(labels, projects.OwnerOf(name), job.Cohort)
            ? new SimulationTask(request.Simulation, name, dataset.Id, labels, request.Fleet)
            : throw RequestException.Invalid(
                $"labels: job '{name}' selects devices by {string.Join(", ", job.Cohort.Labels.Select(label => $"{label.Key}={string.Join('|', label.Value)}"))}, which the simulated devices' labels do not match."
            );
    }

    private static DatasetReference ParseDataset(string text) =>
        DatasetVersionId.TryParse(text, null, out var id) ? new(id.Name, id.Version)
        : ResourceName.IsValid(text) ? new(text, null)
        : throw RequestException.Invalid(
            $"data.name: expected a dataset's name or name@version, got '{text}'."
        );

    /// <summary>Checks that the caller may add devices to a project, where other jobs could sample them. Returns their labels.</summary>
    private SortedDictionary<string, string> RequireEnrolment(
        string? token,
        SimulationSpec spec,
        string project,
        HttpContext context
    )
    {
        var labels = spec.Labels.ToDictionary(StringComparer.Ordinal);
        if (!string.IsNullOrEmpty(token))
        {
            if (
                tokens.VerifyEnrolment(token, out var claims) is not TokenVerdict.Good
                || DeviceProjects.Of(claims!.Labels) != project
            )
                throw RequestException.InsufficientScope(
                    $"The enrolment token has expired, or is not one of project '{project}' in this cluster. Request a new one from an operator."
                );
            foreach (var (name, value) in claims.Labels)
                labels[name] = value;
        }
        else if (
            !Caller.Of(context).Grant.Has(Permission.Operate, project)
            && !(
                options.Value.Registration is DeviceEnrolment.Open
                && project == ProjectSnapshot.DefaultName
            )
        )
            throw RequestException.InsufficientScope(
                $"Registering simulated devices requires the Operate permission in project '{project}'. Ask an operator for an enrolment token, and pass it with --enrolment."
            );

        return new(
            DeviceProjects.With(labels, project).ToDictionary(StringComparer.Ordinal),
            StringComparer.Ordinal
        );
    }

    private async Task<FederatedJobSnapshot> SubmitJobAsync(string definition, HttpContext context)
    {
        var job = await submission.SubmitAsync(
            definition,
            model => Caller.RequireModel(context, model),
            Caller.Name(context),
            context.RequestAborted,
            isSimulated: true
        );
        return job.Phase is FederatedJobPhase.Cancelled
            ? await context
                .Grain<IFederatedJobGrain>(job.Spec.Name)
                .ResumeAsync(CancellationToken.None)
            : job;
    }
}
