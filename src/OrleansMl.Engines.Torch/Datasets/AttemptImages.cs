using OrleansMl.Core.Datasets.Images;
using OrleansMl.Core.Training.Jobs;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>Gives an attempt access to its dataset's image files.</summary>
public static class AttemptImages
{
    /// <summary>Opens the files that the dataset's image columns refer to. The result is thread-safe.</summary>
    public static PackedImages OpenImages(this DatasetJob job) =>
        new(job.ImagePacks, File.OpenRead);
}
