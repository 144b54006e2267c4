namespace OrleansMl.Core.Tensors;

/// <summary>A diagnostic about one cell.</summary>
/// <param name="Row">The zero-based row index in the batch.</param>
/// <param name="Text">The message, or the value concerned.</param>
public readonly record struct CellNote(int Row, string Column, string Text);
