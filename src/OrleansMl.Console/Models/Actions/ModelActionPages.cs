using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Console.ActionForms;
using OrleansMl.Contracts.Models;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Console.Models.Actions;

/// <summary>The pages that import a model and change what it serves.</summary>
internal static class ModelActionPages
{
    public static void Map(RouteGroupBuilder pages)
    {
        pages.MapAction("/import-model", OperationAccess.ImportModel, ImportModelForm.Describe);
        MapForm("promote", OperationAccess.SubmitTask, ModelTaskForms.PromoteAsync);
        MapForm("quantize", OperationAccess.SubmitTask, ModelTaskForms.QuantizeAsync);
        MapForm("canary", OperationAccess.SetServingPolicy, CanaryForms.StartAsync);
        MapForm("end-canary", OperationAccess.ControlCanary, CanaryForms.EndAsync);
        MapForm("publish", OperationAccess.PublishToDevices, PublishForm.DescribeAsync);
        MapForm("monitoring", OperationAccess.SetServingPolicy, MonitoringForm.DescribeAsync);
        MapForm("retraining", OperationAccess.ControlRetraining, RetrainingForms.ConfigureAsync);
        MapForm("retrain", OperationAccess.ControlRetraining, RetrainingForms.ControlAsync);

        void MapForm(
            string name,
            AccessRequirement access,
            Func<HttpContext, ModelSnapshot, Task<ActionForm>> describe
        ) =>
            pages.MapAction($"/models/{{model}}/{name}", access, async context =>
                await describe(context, await FindModelAsync(context))
            );
    }

    /// <summary>Returns a model's page, as the parent of a form.</summary>
    public static (string Text, string Href) PageOf(ModelSnapshot model) =>
        (model.Name, $"models/{model.Name}");

    /// <summary>Returns the field that chooses one of a model's versions.</summary>
    public static FormField VersionField(ModelSnapshot model, int version) =>
        new("version", "Version", FormFieldKind.Number)
        {
            Default = $"{version}",
            IsRequired = true,
            Hint = $"The latest is {model.LatestVersion}.",
        };

    /// <summary>Returns the version that <see cref="VersionField"/> names.</summary>
    public static ModelVersionId ReadVersion(ActionInput input, ModelSnapshot model) =>
        input.Integer("version") is { } version && model.IsServable(version)
            ? new(model.Name, version)
            : throw new Contracts.NotFoundException(
                $"Model '{model.Name}' has no version {input.Text("version")} that can be served."
            );

    private static Task<ModelSnapshot> FindModelAsync(HttpContext context) =>
        context
            .RequestServices.GetRequiredService<ModelReader>()
            .FindAsync(
                Caller.Of(context),
                $"{context.Request.RouteValues["model"]}",
                context.RequestAborted
            );
}
