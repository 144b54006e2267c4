namespace OrleansMl.Core.Datasets.Images;

/// <summary>The local files of an <see cref="Contracts.Datasets.Images.ImagePack"/>.</summary>
/// <param name="ContentPath">The images' bytes.</param>
/// <param name="IndexPath">Their hashes, lengths and names.</param>
public sealed record LocalImagePack(string ContentPath, string IndexPath);
