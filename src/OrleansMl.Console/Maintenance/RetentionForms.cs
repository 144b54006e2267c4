using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.ActionForms;
using OrleansMl.Console.Deletion;
using OrleansMl.Console.Layout;
using OrleansMl.Contracts.Deletion;
using OrleansMl.Core.Deletion;
using OrleansMl.Gateway.Deletion;
using OrleansMl.Services.Deletion;

namespace OrleansMl.Console.Maintenance;

/// <summary>Sets, removes and applies retention policies. Each of these can delete resources, so each is confirmed after a dry run.</summary>
internal static class RetentionForms
{
    private const string Route = "retention/{kind}/{name}";
    private const string Review = "Show what would be deleted";

    private static readonly (string, string) Parent = ("Storage", "storage");

    private static readonly FormField[] Scope =
    [
        new("kind", "Applies to")
        {
            Choices =
            [
                (DeletionKinds.Model, "a model"),
                (DeletionKinds.Dataset, "a dataset"),
                (DeletionKinds.Flow, "a flow"),
                (DeletionKinds.Project, "a whole project"),
            ],
        },
        new("name", "Name") { IsRequired = true },
    ];

    public static ActionForm Set(HttpContext context) =>
        new("Set a retention policy", "Set the policy", Parent)
        {
            Description =
                "The cluster periodically deletes old versions and runs. It keeps whatever meets either condition, is in use or is pinned.",
            Fields =
            [
                .. Scope,
                new("keep-last", "Keep the newest", FormFieldKind.Number)
                {
                    Hint = "A number of versions or runs.",
                },
                new("keep-days", "Keep those younger than", FormFieldKind.Number)
                {
                    Hint = "A number of days.",
                },
                new(
                    "purge",
                    "Delete permanently, instead of moving to the trash",
                    FormFieldKind.Checkbox
                ),
            ],
            ReviewButton = Review,
            Plan = input =>
                Task.FromResult(
                    PlanChange(
                        context,
                        input,
                        new()
                        {
                            KeepLast = input.Integer("keep-last"),
                            KeepDays = input.Number("keep-days"),
                            Purge = input.Flag("purge"),
                        }
                    )
                ),
        };

    public static ActionForm Remove(HttpContext context) =>
        new("Remove a retention policy", "Remove the policy", Parent)
        {
            Description =
                "A model, dataset or flow then follows its project's policy. Without one, every version is kept.",
            Fields = Scope,
            ReviewButton = Review,
            Plan = input => Task.FromResult(PlanChange(context, input, policy: null)),
        };

    public static ActionForm Apply(HttpContext context) =>
        new("Apply the retention policies now", "Delete them", Parent)
        {
            Description =
                "This covers all projects that you operate. The cluster also does it periodically.",
            ReviewButton = Review,
            Plan = _ =>
                Task.FromResult<ActionPlan>(
                    new(new("oml retention apply"), () => ApplyAsync(context))
                    {
                        Review = async () => Show(await SendApplyAsync(context, dryRun: true)),
                    }
                ),
        };

    private static ActionPlan PlanChange(
        HttpContext context,
        ActionInput input,
        RetentionPolicy? policy
    )
    {
        var scope = ResourceRefs.Parse(input["kind"], input.Text("name")!);
        var command = new ShellCommand($"oml retention {(policy is null ? "delete" : "create")}")
            .Add(scope.Kind, scope.Name)
            .Option("--keep-last", policy?.KeepLast)
            .Option("--keep-days", policy?.KeepDays)
            .Flag("--purge", policy?.Purge == true);
        return new(command, SaveAsync) { Review = async () => Show(await PreviewAsync()) };

        async Task<DeletionResult> PreviewAsync()
        {
            await DeletionAccess.RequireScopeAsync(context, scope.Kind, scope.Name);
            var preview = context.RequestServices.GetRequiredService<IRetentionPreview>();
            return await preview.PreviewAsync(scope, policy, context.RequestAborted);
        }

        async Task SaveAsync()
        {
            // The next sweep acts on the policy, so setting it is the deletion. The API's route denies and audits other callers.
            if (DeletionAccess.MaySetRetention(context, scope))
                Confirmations.Require(ConfirmationOf(context), (await PreviewAsync()).Confirmation);

            await ApiCalls.SendAsync<RetentionSetting>(
                context,
                new(policy is null ? "DELETE" : "PUT", Route, scope.Kind, scope.Name)
                {
                    Json = policy,
                }
            );
            input.Redirect("storage");
        }
    }

    private static async Task ApplyAsync(HttpContext context) =>
        await Page.WriteAsync<DeletionView>(
            context,
            new()
            {
                [nameof(DeletionView.Result)] = await SendApplyAsync(context, dryRun: false),
                [nameof(DeletionView.Title)] = "The retention policies were applied",
            }
        );

    private static Task<DeletionResult> SendApplyAsync(HttpContext context, bool dryRun) =>
        ApiCalls.SendAsync<DeletionResult>(
            context,
            new("POST", "retention/apply")
            {
                Query = [dryRun ? ("dryRun", "true") : ("confirm", ConfirmationOf(context))],
            }
        );

    private static string ConfirmationOf(HttpContext context) =>
        TrashPages.ConfirmationIn(context.Request.Form);

    private static ActionReview Show(DeletionResult dryRun) =>
        new(
            typeof(ExpiredResources),
            new Dictionary<string, object>(StringComparer.Ordinal)
            {
                [nameof(ExpiredResources.Result)] = dryRun,
            }
        );
}
