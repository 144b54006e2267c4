using System.Globalization;
using Microsoft.AspNetCore.Http;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway.Training;

/// <summary>Resolves the dataset and the encoders for a training configuration template.</summary>
internal static class RunTemplates
{
    /// <summary>Generates the template's YAML.</summary>
    /// <exception cref="NotFoundException">No such dataset.</exception>
    /// <exception cref="InvalidInputException">The column does not exist or cannot be used as a target.</exception>
    public static async Task<string> WriteAsync(HttpContext context, RunTemplateRequest request)
    {
        var parts = (request.Dataset ?? "").Split('@', 2);
        var name = QueryReading.Name(parts[0], "dataset");
        int? version = null;
        if (parts is [_, not "latest"])
            version =
                int.TryParse(
                    parts[1],
                    NumberStyles.None,
                    CultureInfo.InvariantCulture,
                    out var number
                )
                && number > 0
                    ? number
                    : throw new InvalidInputException(
                        $"'{request.Dataset}' is not a valid dataset reference: expected name, name@3 or name@latest."
                    );
        var dataset = await context
            .Grain<IDatasetGrain>(name)
            .GetVersionAsync(version, context.RequestAborted)
            ?? throw new NotFoundException(
                $"Dataset '{request.Dataset}' was not found. Import it first."
            );
        var targets = request.Targets ?? [];
        return TrainingTemplate.Write(
            dataset,
            targets,
            await RegisteredEncoders.ChooseAsync(context, dataset, targets, name)
        );
    }
}
