using System.Net;
using OrleansMl.Client;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Training.Pretrained;

namespace OrleansMl.Cli.Search;

/// <summary>Chooses the pretrained encoders of <c>oml auto</c> among the models that the caller may read.</summary>
internal sealed class AutoEncoders(CliSession session)
{
    /// <summary>Returns the encoders for a dataset's image-file and free-text inputs.</summary>
    /// <param name="named">The values of <c>--encoder</c>. If there are any, the registry is not searched.</param>
    /// <param name="excluded">The columns that are not inputs.</param>
    /// <param name="model">A name in the project that the search runs in.</param>
    /// <exception cref="InvalidInputException">There are image files, but no image encoder.</exception>
    public async Task<string[]> ChooseAsync(
        string[] named,
        DatasetManifest dataset,
        IReadOnlyCollection<string> excluded,
        string model
    )
    {
        if (named.Length > 0)
            return named is ["none"] ? [] : named;

        var inputs = EncoderChooser.FindInputs(dataset, excluded);
        if (inputs.Count == 0)
            return [];

        var found = await FindAsync([.. inputs.Select(columns => columns.Key)], model);
        foreach (var columns in inputs)
        {
            var names = string.Join(", ", columns.Select(column => $"'{column}'"));
            if (found.TryGetValue(columns.Key, out var encoder))
                session.Note(
                    $"Using the encoder {encoder} for {names}; choose another with --encoder. The first trial embeds all rows, even if that exceeds the budget."
                );
            else if (columns.Key is ColumnKind.Text)
                session.Note(
                    $"No text encoder was found, so the models use the n-grams of {names}. A pretrained encoder often adds accuracy. {EncoderAdvice.Import}"
                );
            else
                throw new InvalidInputException(
                    $"No image encoder was found for {names}. {EncoderAdvice.Import} To train the built-in CNN on {dataset.Id} from scratch instead, use 'oml train'."
                );
        }
        return [.. found.Values.Select(version => $"{version}")];
    }

    private async Task<IReadOnlyDictionary<ColumnKind, ModelVersionId>> FindAsync(
        HashSet<ColumnKind> kinds,
        string model
    )
    {
        var projects = await ReadAsync(session.Client.Projects.ListAsync(session.Stopping)) ?? [];
        var models = await ReadAsync(
            session
                .Client.Models.ListAsync(cancellationToken: session.Stopping)
                .ToListAsync(session.Stopping)
                .AsTask()
        ) ?? [];
        return await EncoderChooser.ChooseAsync(kinds, models.Where(IsUsable), (name, number) =>
            ReadAsync(session.Client.Models.GetVersionAsync(name, $"{number}", session.Stopping))
        );

        // A model of a project that the caller cannot see is listed only if it is shared.
        bool IsUsable(ModelSummary candidate) =>
            projects.FirstOrDefault(project => project.Name == OwnerOf(candidate.Name))
                is not { } owner
            || owner.Name == OwnerOf(model)
            || owner.Shares.Any(share =>
                share.Kind is ResourceKind.Model
                && share.Name == candidate.Name
                && share.With == OwnerOf(model)
            );

        string OwnerOf(string name) =>
            projects
                .FirstOrDefault(project =>
                    name.StartsWith($"{project.Name}.", StringComparison.Ordinal)
                )
                ?.Name
            ?? ProjectSnapshot.DefaultName;
    }

    /// <summary>Returns null if a resource was deleted meanwhile, or if the caller may not read it.</summary>
    private static async Task<T?> ReadAsync<T>(Task<T> request)
        where T : class
    {
        try
        {
            return await request;
        }
        catch (OrleansMlException error)
            when (error.Status is HttpStatusCode.NotFound or HttpStatusCode.Forbidden)
        {
            return null;
        }
    }
}
