using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Gateway.Security;

namespace OrleansMl.Gateway.ModelImport;

/// <summary>Reads the options of an import from the query string and the upload's parts.</summary>
internal static class ModelImportQuery
{
    private const int MaxNames = 100_000;
    private static readonly string[] Tasks = ["classification", "binary", "regression", "unknown"];

    /// <summary>Reads the query string, so that a wrong option is rejected before the upload.</summary>
    public static async Task<ModelImportOptions> ReadAsync(string model, HttpContext context)
    {
        var request = context.Request;
        string[] labels = [.. request.Query["label"].OfType<string>()];
        var task = CheckTask(QueryReading.Text(request, "task"), labels);
        return new ModelImportOptions(
            CommandIds.Take(QueryReading.Text(request, "commandId")),
            Limit(labels, "labels"),
            task,
            QueryReading.Text(request, "source") ?? "upload",
            [.. request.Query["missing"].OfType<string>()],
            Caller.Name(context)
        )
        {
            Columns = Limit([.. request.Query["column"].OfType<string>()], "columns"),
            Target = QueryReading.Text(request, "target"),
            PositiveClass = QueryReading.Text(request, "positiveClass"),
            Dataset = await FindDatasetAsync(model, context),
        };
    }

    /// <summary>Adds the labels and columns that were sent as parts.</summary>
    public static ModelImportOptions Complete(
        ModelImportOptions options,
        ModelUpload upload,
        HttpRequest request
    )
    {
        if (upload.Columns is { } columns)
            options = options with { Columns = Limit(columns, "columns") };
        if (upload.Labels is not { } labels)
            return options;

        return options with
        {
            Labels = Limit(labels, "labels"),
            Task = QueryReading.Text(request, "task") ?? "classification",
        };
    }

    /// <summary>Returns the options of an import through grain calls.</summary>
    public static ModelImportOptions Of(ModelImportRequest request, string by) =>
        new(
            CommandIds.Take(request.CommandId),
            Limit(request.ClassLabels, "labels"),
            CheckTask(request.Task, request.ClassLabels),
            request.Files[0].Name,
            request.Missing,
            by
        )
        {
            Columns = Limit(request.Columns, "columns"),
            Target = request.Target,
            PositiveClass = request.PositiveClass,
        };

    private static string CheckTask(string? task, IReadOnlyList<string> labels)
    {
        task ??= labels.Count > 0 ? "classification" : "unknown";
        return Tasks.Contains(task)
            ? task
            : throw RequestException.Invalid(
                $"task: expected one of {string.Join(", ", Tasks)}, got '{task}'."
            );
    }

    /// <summary>Resolves the parameter <c>dataset</c>, which the caller and the model's project must be allowed to read.</summary>
    public static async Task<DatasetVersionId?> FindDatasetAsync(string model, HttpContext context)
    {
        if (
            QueryReading.Text(context.Request, "dataset")?.Split('@', 2)
            is not [var name, .. var version]
        )
            return null;

        QueryReading.Name(name, "dataset");
        await DataAccess.RequireDatasetAsync(context, name);
        // Everyone who may read the model sees the dataset's statistics in its monitoring.
        var projects = context.RequestServices.GetRequiredService<IProjects>();
        var project = projects.OwnerOf(model);
        if (!projects.MayRead(project, ResourceKind.Dataset, name))
            throw RequestException.Invalid(
                $"dataset: '{name}' is not shared with the project '{project}', which owns the model '{model}'."
            );

        return (
            await DatasetEndpoints.FindAsync(name, version.FirstOrDefault() ?? "latest", context)
        ).Id;
    }

    private static IReadOnlyList<string> Limit(IReadOnlyList<string> names, string option) =>
        names.Count <= MaxNames
            ? names
            : throw RequestException.Invalid(
                $"{option}: expected at most {MaxNames} names, got {names.Count}."
            );
}
