namespace OrleansMl.Data.Datasets.Images;

/// <summary>An image with the class and split that its folders name, if any.</summary>
internal sealed record FolderImage(ArchivedFile File, string Name, string? Label, byte? Split);
