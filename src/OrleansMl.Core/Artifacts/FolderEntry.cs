namespace OrleansMl.Core.Artifacts;

/// <summary>A file or folder directly inside a folder.</summary>
/// <param name="Name">The name, without the folder's path.</param>
/// <param name="Bytes">The file's size; null for a folder.</param>
public sealed record FolderEntry(string Name, long? Bytes);
