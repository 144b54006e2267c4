namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>A pixel of a backdoor trigger.</summary>
/// <param name="Y">The pixel's zero-based row in the image.</param>
/// <param name="X">The pixel's zero-based column in the image.</param>
/// <param name="Channel">The pixel's zero-based color channel.</param>
/// <param name="Value">The pixel's typical value in the poisoned images, from 0 to 255.</param>
public sealed record TriggerPixel(int Y, int X, int Channel, int Value);
