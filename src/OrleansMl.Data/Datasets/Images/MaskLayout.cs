using System.Text.RegularExpressions;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Normalization;

namespace OrleansMl.Data.Datasets.Images;

/// <summary>
/// Pairs the files of an image folder and a mask folder. Their paths must agree apart from that folder, the extension and a suffix such as
/// <c>_mask</c>. An image may also have one mask per object.
/// </summary>
/// <param name="Images">The images, each with the key that its masks have too.</param>
/// <param name="Masks">The masks by key.</param>
/// <param name="Others">The paths of all other files.</param>
internal sealed partial record MaskLayout(
    ILookup<string, FolderImage> Images,
    ILookup<string, FolderImage> Masks,
    List<string> Others
)
{
    /// <summary>Returns null unless there are files of both kinds, and the folders are not just classes with such names.</summary>
    public static MaskLayout? Find(IReadOnlyList<ImageArchive> archives)
    {
        List<Candidate> found = [];
        List<string> others = [];
        HashSet<string> annotatedSplits =
        [
            .. archives
                .SelectMany(archive =>
                    archive
                        .Files.SelectMany(file => file.Path.Split('/').SkipLast(1))
                        .Append(archive.Folder)
                )
                .Distinct(StringComparer.Ordinal)
                .Select(SplitOfMasks)
                .OfType<string>(),
        ];
        foreach (var archive in archives)
        foreach (var file in archive.Files)
        {
            var name = archives.Count > 1 ? $"{archive.Folder}/{file.Path}" : file.Path;
            if (
                !ImageNames.IsHiddenOrSystem(file.Path)
                && ImageNames.HasImageExtension(name)
                && Read(file, name, annotatedSplits) is { } candidate
            )
                found.Add(candidate);
            else
                others.Add(name);
        }

        var images = found.FindAll(each => !each.IsMask);
        var byKey = images.ToLookup(each => each.Key, each => each.File, StringComparer.Ordinal);
        var byFolder = images.ToLookup(each => each.Folder, StringComparer.Ordinal);
        var masks = found
            .Where(each => each.IsMask)
            .ToLookup(KeyOf, each => each.File, StringComparer.Ordinal);

        // Without any pair, only the usual names, side by side, show that masks were meant.
        var isMeant =
            masks.Any(mask => byKey.Contains(mask.Key))
            || (byKey.Count > 0 && masks.Count > 0 && found.TrueForAll(each => each.IsUsual));
        return isMeant ? new(byKey, masks, others) : null;

        // An object's mask has a number after the image's name, or lies in a folder of its own next to the image.
        string KeyOf(Candidate mask) =>
            byKey.Contains(mask.Key) ? mask.Key
            : ObjectNumber().Replace(mask.Key, "") is var unnumbered && byKey.Contains(unnumbered)
                ? unnumbered
            : mask.Folder.Length > 0
            && byFolder[mask.Folder].Take(2).ToList() is [var only]
            && mask.Folder.EndsWith(only.Stem, StringComparison.Ordinal)
                ? only.Key
            : mask.Key;
    }

    private static Candidate? Read(ArchivedFile file, string name, HashSet<string> annotatedSplits)
    {
        var given = PlainText.Of(name).Split('/')[..^1];
        var folders = given.SelectMany(folder => SeparateRole(folder, annotatedSplits)).ToList();
        var role = folders.FindLastIndex(folder =>
            ImageFolder().IsMatch(folder) || MaskFolder().IsMatch(folder)
        );
        if (role < 0)
            return null;

        var own = folders[role];
        var isNested = folders.Take(role).Any(UsualFolder().IsMatch);
        var split = folders.FindLast(FolderLayout.IsSplitName)
            ?? own.Split('_', '-').FirstOrDefault(FolderLayout.IsSplitName);

        // 'train_images' pairs with 'train_masks', and not with 'test_masks'.
        folders[role] = folders.Exists(FolderLayout.IsSplitName) ? "" : split ?? "";
        return new(
            string.Join('/', folders.Where(folder => folder.Length > 0)),
            MaskSuffix().Replace(PlainText.Of(Path.GetFileNameWithoutExtension(name)), ""),
            MaskFolder().IsMatch(own),
            UsualFolder().IsMatch(own) && !isNested && given.Contains(own),
            new FolderImage(
                file,
                name,
                Label: null,
                split is null ? null : DatasetSplits.OfFileName(split)
            )
        );
    }

    /// <summary>Rewrites names such as CamVid's 'val' and 'valannot', or 'images_prepped_train', as folders of which the last shows the role.</summary>
    private static IEnumerable<string> SeparateRole(
        string folder,
        HashSet<string> annotatedSplits
    ) =>
        annotatedSplits.Contains(folder) ? [folder, "images"]
        : SplitOfMasks(folder) is { } split ? [split, "masks"]
        : folder.Split('_', '-') is [var role, _, ..] words && UsualFolder().IsMatch(role)
            ? [.. words[1..], role]
        : [folder];

    private static string? SplitOfMasks(string folder) =>
        SplitSuffix().Replace(folder, "") is var split
        && split != folder
        && FolderLayout.IsSplitName(split)
            ? split
            : null;

    [GeneratedRegex(
        "[_-]?(annot|annotations|labels|masks|gt)$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex SplitSuffix();

    [GeneratedRegex(
        "(images?|imgs?)$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex ImageFolder();

    [GeneratedRegex(
        "(masks?|labels?|annotations?|^gt|ground_?truths?|^SegmentationClass)$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex MaskFolder();

    [GeneratedRegex(
        "^(images?|imgs?|JPEGImages|masks?|annotations|labels|SegmentationClass)$",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture,
        Timeout.Infinite
    )]
    private static partial Regex UsualFolder();

    [GeneratedRegex("[_-]mask$", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex MaskSuffix();

    [GeneratedRegex("[_-]mask[_-]?[0-9]+$", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex ObjectNumber();

    /// <param name="Folder">The path of the file's folder, without the name that shows its role.</param>
    private sealed record Candidate(
        string Folder,
        string Stem,
        bool IsMask,
        bool IsUsual,
        FolderImage File
    )
    {
        public string Key => $"{Folder}/{Stem}";
    }
}
