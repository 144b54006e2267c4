using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Trust;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Erasure;

/// <summary>Runs an erasure, after a dry run that the viewer confirms.</summary>
internal static class ErasureForms
{
    private const string Submit = "Erase permanently";
    private const string Review = "Show what would be erased";

    private static readonly FormField[] Options =
    [
        new("retrain", "Retrain the affected models", FormFieldKind.Checkbox)
        {
            Hint =
                "Versions that have an alias or serve by default get a replacement, which is promoted.",
        },
        new(
            "delete-models",
            "Delete the affected versions that are not in use",
            FormFieldKind.Checkbox
        ),
        new("retired-silo", "Stopped silos that will not return", FormFieldKind.Lines)
        {
            IsAdvanced = true,
            Hint = "One name per line. Wipe their disks yourself.",
        },
        new("unrelated", "Listed resources that are not the person's", FormFieldKind.Lines)
        {
            IsAdvanced = true,
            Hint = "One name per line, such as a table of products that have the same ID.",
        },
    ];

    private static readonly FormField[] Subject =
    [
        new("column", "Columns that hold the identifier", FormFieldKind.Lines)
        {
            IsRequired = true,
            Hint = "One name per line, such as email or customer_id.",
        },
        new("values", "Values to erase", FormFieldKind.Lines)
        {
            IsRequired = true,
            Hint = "One per line. The cluster stores only their keyed hashes.",
        },
        new("match", "Where to erase")
        {
            IsAdvanced = true,
            Choices =
            [
                ("auto", "Email addresses everywhere, other values in the named columns"),
                ("columns", "Only in the named columns"),
                ("everywhere", "Everywhere, also in free text and files"),
            ],
        },
    ];

    public static ActionForm Erase(HttpContext context) =>
        new("Erase a person's data", Submit, ("Erasures", "erasures"))
        {
            Description =
                "An erasure removes the rows, events, labels and files that hold an identifier, and keeps it out of later imports. It cannot be undone.",
            Fields =
            [
                .. Subject,
                new("project", "Project") { Choices = [.. ListProjects(context)] },
                new("id", "ID") { Placeholder = "automatic", Hint = "Such as a ticket number." },
                .. Options,
            ],
            ReviewButton = Review,
            Plan = input =>
            {
                var request = new ErasureRequest
                {
                    Id = input.Text("id"),
                    Columns = input.Items("column"),
                    Values = input.Items("values"),
                    Project = input.Text("project"),
                    Match = input.Choice<ErasureMatch>("match"),
                };
                var command = new ShellCommand("oml erasure create")
                    .Repeat("--column", request.Columns)
                    .Option("--project", request.Project)
                    .Option("--match", request.Match is ErasureMatch.Auto ? null : input["match"])
                    .Option("--id", request.Id)
                    .Option("--file", "-")
                    .Input(string.Join('\n', request.Values));
                return Task.FromResult(Plan(context, input, request, command));
            },
        };

    public static async Task<ActionForm> ApplyAsync(HttpContext context)
    {
        var id = $"{context.Request.RouteValues["id"]}";
        var receipt = await ErasurePages.ReadReceiptAsync(context, id);
        var record = (await ErasurePages.ReadRecordsAsync(context)).Find(each =>
            each.Id == receipt.RecordId
        ) ?? throw new ConflictException($"'{id}' was a dry run, so it cannot be applied again.");
        return new($"Apply {id} again", Submit, (id, $"erasures/{id}"))
        {
            Description =
                "The cluster searches again by the stored hashes, so you do not need the values.",
            Fields =
            [
                new(
                    "everywhere",
                    "Also erase the matches outside the named columns",
                    FormFieldKind.Checkbox
                ),
                .. Options,
            ],
            ReviewButton = Review,
            Plan = input =>
                Task.FromResult(
                    Plan(
                        context,
                        input,
                        new()
                        {
                            Record = record,
                            Match = input.Flag("everywhere")
                                ? ErasureMatch.Everywhere
                                : ErasureMatch.Auto,
                        },
                        new ShellCommand("oml erasure apply")
                            .Add(id)
                            .Option("--match", input.Flag("everywhere") ? "everywhere" : null)
                    )
                ),
        };
    }

    private static IEnumerable<(string, string)> ListProjects(HttpContext context)
    {
        var grant = Caller.Of(context).Grant;
        var permission = OperationAccess.Erase.Any;
        var projects = context.RequestServices.GetRequiredService<IProjects>();
        var own = projects
            .Names.Where(name => grant.Has(permission, name))
            .Select(name => (name, name));
        return grant.HasEverywhere(permission) ? own.Prepend(("", "All projects")) : own;
    }

    private static ActionPlan Plan(
        HttpContext context,
        ActionInput input,
        ErasureRequest request,
        ShellCommand command
    )
    {
        request = request with
        {
            Id = request.Id is { } id ? QueryReading.Name(id, "erasure") : $"erasure-{input.Id}",
            Retrain = input.Flag("retrain"),
            DeleteModels = input.Flag("delete-models"),
            RetiredSilos = input.Items("retired-silo") is [_, ..] silos ? silos : null,
            Unrelated = input.Items("unrelated") is [_, ..] names ? names : null,
        };
        ErasureChecks.Check(request);
        command
            .Flag("--retrain", request.Retrain)
            .Flag("--delete-models", request.DeleteModels)
            .Repeat("--retired-silo", request.RetiredSilos)
            .Repeat("--unrelated", request.Unrelated);
        return new(command, async () =>
            input.Redirect($"erasures/{(await SubmitAsync(context, request)).Id}")
        )
        {
            Review = () =>
                ReviewAsync(context, request with { Id = $"dry-run-{input.Id}", DryRun = true }),
        };
    }

    private static Task<ErasureReceipt> SubmitAsync(HttpContext context, ErasureRequest request) =>
        ApiCalls.SendAsync<ErasureReceipt>(context, new("POST", "erasures") { Json = request });

    private static async Task<ActionReview> ReviewAsync(HttpContext context, ErasureRequest dryRun)
    {
        var id = context
            .RequestServices.GetRequiredService<IProjects>()
            .Qualify(
                dryRun.Record?.Project ?? dryRun.Project ?? ProjectSnapshot.DefaultName,
                dryRun.Id!
            );

        // The page asks until the dry run has ended, but only its start belongs in the audit log.
        if (await context.Grain<IWorkGrain>(id).GetAsync(context.RequestAborted) is null)
            await SubmitAsync(context, dryRun);

        var (receipt, task) = await ErasurePages.ReadAsync(context, id);
        if (task is { EndedAt: not null })
            throw new ConflictException(
                $"The dry run (task {id}) did not finish: {task.Error ?? "it was cancelled."} Reload the page to try again."
            );

        var parameters = new Dictionary<string, object>(StringComparer.Ordinal)
        {
            [nameof(ReceiptView.Receipt)] = receipt,
        };
        if (task is not null)
            parameters[nameof(ReceiptView.Work)] = task;

        return new(typeof(ReceiptView), parameters) { IsPending = receipt.FinishedAt is null };
    }
}
