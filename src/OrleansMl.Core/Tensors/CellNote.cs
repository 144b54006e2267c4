namespace OrleansMl.Core.Tensors;

/// <summary>Something about one value of a row.</summary>
/// <param name="Row">The row's number in its batch, from 0.</param>
/// <param name="Column">Its column.</param>
/// <param name="Text">What is to be said, or the value that it is about.</param>
public readonly record struct CellNote(int Row, string Column, string Text);
