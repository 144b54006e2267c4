using Microsoft.AspNetCore.Http;
using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;

namespace OrleansMl.Console.Models.Actions;

/// <summary>Publishes an alias to devices, stages a rollout, or unpublishes the alias.</summary>
internal static class PublishForm
{
    private const string Route = "models/{model}/devices/{alias}";
    private const string Publish = "publish";
    private const string Unpublish = "unpublish";

    private static readonly FormField[] Fields =
    [
        new("alias", "Alias that the app names")
        {
            Default = PromotionPolicy.ChampionAlias,
            IsRequired = true,
        },
        new("decision", "Devices")
        {
            Choices =
            [
                (Publish, "All devices of the project follow the alias"),
                (Unpublish, "None: devices keep the version that they have"),
            ],
        },
        new("canary", "Canary version", FormFieldKind.Number)
        {
            Hint =
                "Some devices get this version until the alias moves. Leave it empty to end a rollout.",
        },
        new("fraction", "Fraction of the devices that get the canary", FormFieldKind.Number)
        {
            Hint = "Above 0 and at most 1.",
        },
    ];

    public static Task<ActionForm> DescribeAsync(HttpContext context, ModelSnapshot model) =>
        Task.FromResult(
            new ActionForm(
                $"Publish {model.Name} to devices",
                "Apply",
                ModelActionPages.PageOf(model)
            )
            {
                Description =
                    "Anyone who has your app can read the weights of the versions that devices download.",
                Fields = Fields,
                Plan = input => Task.FromResult(Plan(context, input, model.Name)),
            }
        );

    private static ActionPlan Plan(HttpContext context, ActionInput input, string model)
    {
        var alias = ResourceName.Check(input.Text("alias"), "alias");
        var isPublished = input["decision"] != Unpublish;
        var request = isPublished
            ? new PublicationRequest
            {
                Canary = input.Integer("canary"),
                Fraction = input.Number("fraction"),
            }
            : null;
        var command = new ShellCommand("oml model devices")
            .Add(isPublished ? Publish : Unpublish, $"{model}@{alias}")
            .Option("--canary", request?.Canary)
            .Option("--fraction", request?.Fraction);
        return new(command, async () =>
        {
            await ApiCalls.SendAsync<DevicePublication>(
                context,
                new(isPublished ? "PUT" : "DELETE", Route, model, alias) { Json = request }
            );
            input.Redirect($"models/{model}");
        });
    }
}
