namespace OrleansMl.Contracts.Datasets.Screening;

/// <summary>A pixel of a backdoor trigger.</summary>
/// <param name="Y">Its row in the image, from 0.</param>
/// <param name="X">Its column, from 0.</param>
/// <param name="Channel">Its channel, from 0.</param>
/// <param name="Value">Its typical value in the poisoned images, 0 to 255.</param>
public sealed record TriggerPixel(int Y, int X, int Channel, int Value);
