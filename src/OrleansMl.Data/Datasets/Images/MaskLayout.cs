using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Normalization;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>Pairs the files of an image folder and a mask folder. Their paths must agree apart from that folder, the extension and a suffix such as <c>_mask</c>.</summary>
/// <param name="Images">The images, each with the key that its mask has too.</param>
/// <param name="Masks">The masks by key.</param>
/// <param name="Others">The paths of all other files.</param>
internal sealed record MaskLayout(
    ILookup<string, FolderImage> Images,
    ILookup<string, FolderImage> Masks,
    List<string> Others
)
{
    private static readonly HashSet<string> ImageFolders = new(
        ["images", "image", "imgs", "img", "JPEGImages"],
        StringComparer.OrdinalIgnoreCase
    );
    private static readonly HashSet<string> MaskFolders = new(
        ["masks", "mask", "annotations", "labels", "SegmentationClass"],
        StringComparer.OrdinalIgnoreCase
    );

    /// <summary>Returns null unless there are files of both kinds.</summary>
    public static MaskLayout? Find(IReadOnlyList<ImageArchive> archives)
    {
        List<(string Key, bool IsMask, FolderImage File)> found = [];
        List<string> others = [];
        foreach (var archive in archives)
        foreach (var file in archive.Files)
        {
            var name = archives.Count > 1 ? $"{archive.Folder}/{file.Path}" : file.Path;
            var folders = PlainText.Of(name).Split('/')[..^1].ToList();
            var role = folders.FindLastIndex(folder =>
                ImageFolders.Contains(folder) || MaskFolders.Contains(folder)
            );
            if (
                role < 0
                || ImageNames.IsHiddenOrSystem(file.Path)
                || !ImageNames.HasImageExtension(name)
            )
            {
                others.Add(name);
                continue;
            }

            var isMask = MaskFolders.Contains(folders[role]);
            folders.RemoveAt(role);
            var split = folders.FindLast(FolderLayout.IsSplitName) is { } part
                ? DatasetSplits.OfFileName(part)
                : null;
            found.Add(
                (
                    string.Join('/', [.. folders, StemOf(name)]),
                    isMask,
                    new FolderImage(file, name, Label: null, split)
                )
            );
        }

        var (images, masks) = (ByKey(isMask: false), ByKey(isMask: true));
        return images.Count > 0 && masks.Count > 0 ? new(images, masks, others) : null;

        ILookup<string, FolderImage> ByKey(bool isMask) =>
            found
                .Where(each => each.IsMask == isMask)
                .ToLookup(each => each.Key, each => each.File, StringComparer.Ordinal);
    }

    private static string StemOf(string path) =>
        PlainText.Of(Path.GetFileNameWithoutExtension(path)) switch
        {
            [.. var stem, '_' or '-', 'm', 'a', 's', 'k'] => stem,
            var stem => stem,
        };
}
