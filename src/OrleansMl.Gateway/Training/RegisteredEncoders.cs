using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Core.Training.Pretrained;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;
using OrleansMl.Services.Training;

namespace OrleansMl.Gateway.Training;

/// <summary>Chooses the encoders for a dataset among the models that the caller may read.</summary>
internal static class RegisteredEncoders
{
    private const int PageSize = 500;

    /// <summary>Returns at most one encoder for the image-file inputs and one for the free-text inputs.</summary>
    /// <param name="context">The request.</param>
    /// <param name="dataset">The dataset.</param>
    /// <param name="excluded">The columns that are not inputs.</param>
    /// <param name="model">A name in the project that the run belongs to.</param>
    public static async Task<IReadOnlyList<EncoderFile>> ChooseAsync(
        HttpContext context,
        DatasetManifest dataset,
        IReadOnlyCollection<string> excluded,
        string model
    )
    {
        // Private training does not support encoders.
        var inputs = EncoderChooser.FindInputs(dataset, excluded);
        if (inputs.Count == 0 || dataset.Policy is not null)
            return [];

        var projects = context.RequestServices.GetRequiredService<IProjects>();
        var found = await EncoderChooser.ChooseAsync(
            inputs.Select(columns => columns.Key),
            await ListModelsAsync(context),
            async (name, number) =>
                Caller.May(context, Permission.Read, ResourceKind.Model, name)
                && projects.MayRead(projects.OwnerOf(model), ResourceKind.Model, name)
                    ? await context
                        .Grain<IModelGrain>(name)
                        .GetVersionAsync(number, context.RequestAborted)
                    : null
        );
        var pinned = await context
            .RequestServices.GetRequiredService<TrainingEncoders>()
            .PinAsync(found.Values.Select(version => $"{version}"), context.RequestAborted);
        return [.. pinned.Select(encoder => new EncoderFile(encoder, ""))];
    }

    private static async Task<List<ModelSummary>> ListModelsAsync(HttpContext context)
    {
        var catalog = context.RequestServices.GetRequiredService<ICatalog>();
        List<ModelSummary> models = [];
        while (true)
        {
            var rows = await catalog.ListAsync(
                new CatalogQuery(CatalogKinds.Model, [], null, models.Count, PageSize)
                {
                    Names = Caller.Visible(context, ResourceKind.Model),
                },
                context.RequestAborted
            );
            models.AddRange(
                rows.Select(row =>
                    JsonSerializer.Deserialize<ModelSummary>(row.Summary, ContractsJson.Options)!
                )
            );
            if (rows.Count < PageSize)
                return models;
        }
    }
}
