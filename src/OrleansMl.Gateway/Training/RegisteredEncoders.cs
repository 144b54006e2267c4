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
    public static Task<IReadOnlyList<EncoderFile>> ChooseAsync(
        HttpContext context,
        DatasetManifest dataset,
        IReadOnlyCollection<string> excluded,
        string model
    ) => ListAsync(context, dataset, excluded, model, perKind: 1);

    /// <summary>Returns up to a number of encoders for each kind of input, the most recently updated first.</summary>
    /// <inheritdoc cref="ChooseAsync"/>
    public static async Task<IReadOnlyList<EncoderFile>> ListAsync(
        HttpContext context,
        DatasetManifest dataset,
        IReadOnlyCollection<string> excluded,
        string model,
        int perKind
    )
    {
        // Private training does not support encoders.
        var inputs = EncoderChooser.FindInputs(dataset, excluded);
        if (inputs.Count == 0 || dataset.Policy is not null)
            return [];

        var projects = context.RequestServices.GetRequiredService<IProjects>();
        var wanted = inputs.ToDictionary(columns => columns.Key, _ => perKind);
        List<ModelVersionId> found = [];
        foreach (
            var each in (await ListModelsAsync(context)).OrderByDescending(each => each.UpdatedAt)
        )
        {
            var kinds = wanted.Where(kind => kind.Value > 0).Select(kind => kind.Key);
            foreach (
                var (kind, version) in await EncoderChooser.ChooseAsync(kinds, [each], ReadAsync)
            )
            {
                wanted[kind]--;
                found.Add(version);
            }
        }

        var pinned = await context
            .RequestServices.GetRequiredService<TrainingEncoders>()
            .PinAsync(found.Distinct().Select(version => $"{version}"), context.RequestAborted);
        return [.. pinned.Select(encoder => new EncoderFile(encoder, ""))];

        async Task<ModelVersionSnapshot?> ReadAsync(string name, int number) =>
            Caller.May(context, Permission.Read, ResourceKind.Model, name)
            && projects.MayRead(projects.OwnerOf(model), ResourceKind.Model, name)
                ? await context
                    .Grain<IModelGrain>(name)
                    .GetVersionAsync(number, context.RequestAborted)
                : null;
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
