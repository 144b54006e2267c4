using OrleansMl.Contracts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;

namespace OrleansMl.Core.Training.FineTuning.Inputs;

/// <summary>Reads a dataset's segmentation masks as a graph takes them.</summary>
public static class DatasetMasks
{
    /// <summary>Returns the class indices of one row.</summary>
    /// <param name="transform">The mask's size and encoding.</param>
    /// <param name="columns">The images, followed by the masks.</param>
    /// <param name="row">The row's position in the columns.</param>
    /// <param name="files">The dataset's files.</param>
    /// <param name="name">The subject of an error's message.</param>
    /// <exception cref="InvalidInputException">The mask is missing, or does not fit its image or the classes.</exception>
    public static byte[] Read(
        ImageTransform transform,
        IReadOnlyList<ColumnBatch> columns,
        int row,
        IImageFiles files,
        string name
    ) =>
        (columns[0].Texts![row], columns[1].Texts![row]) is ({ } image, { } mask)
            ? MaskFiles
                .Decode(files.Read(mask), name, files.Read(image))
                .ToClasses(transform.Mask!, transform.Height, transform.Width, name)
            : throw new InvalidInputException($"{name} or its image is missing.");
}
