using OrleansMl.Cli.Datasets;
using OrleansMl.Cli.Serving;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Federated.Core.Simulation;
using OrleansMl.Simulation;

namespace OrleansMl.Cli.Federated.Simulation;

/// <summary>Reads the examples of a local simulation.</summary>
internal static class LocalSources
{
    /// <exception cref="InvalidInputException">A file is damaged, or the two do not belong together.</exception>
    public static async Task<SimulationSource> ReadFilesAsync(
        SimulationData data,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var images = await IdxFile.ReadAsync(Path.Combine(folder, data.Images!), cancellationToken);
        var classes = await IdxFile.ReadAsync(
            Path.Combine(folder, data.Classes!),
            cancellationToken
        );
        if (classes.ItemSize != 1 || classes.Count != images.Count || images.Count == 0)
            throw new InvalidInputException(
                $"'{data.Images}' contains {images.Count} images, but the labels in '{data.Classes}' have shape [{string.Join(',', classes.Shape)}]. There must be at least one image, and exactly one label per image."
            );

        int[] shape = [.. images.Shape.Skip(1)];
        var rows = Enumerable
            .Range(0, data.Most == 0 ? images.Count : Math.Min(data.Most, images.Count))
            .Select(i => new SimulationRow(
                i,
                [
                    SimulationSource.ToImage(images.Items(i, 1), shape),
                    (long)classes.Items(i, 1).Span[0],
                ]
            ));
        return new SimulationSource(
            [
                new() { Name = "image", Kind = ColumnKind.Image },
                new() { Name = "label", Kind = ColumnKind.Integer },
            ],
            Inputs: 1,
            [.. rows],
            Dataset: null
        );
    }

    public static async Task<SimulationSource> ReadDatasetAsync(
        CliSession session,
        SimulationData data
    )
    {
        var reference = DatasetReference.Parse(data.Dataset!);
        var dataset = await session.Client.Datasets.GetVersionAsync(
            reference.Name,
            reference.Version,
            session.Stopping
        );
        var rows = DatasetRows.ReadAsync(
            session.Client,
            reference with
            {
                Version = dataset.Id.Version,
            },
            data.Split,
            session.Stopping
        );
        return await SimulationSource.ReadAsync(data, dataset, rows, session.Note);
    }
}
