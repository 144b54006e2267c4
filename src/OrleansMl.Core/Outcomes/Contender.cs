namespace OrleansMl.Core.Outcomes;

/// <summary>Whose prediction of a row is scored. The numbers are positions in the stored <see cref="RowScores"/>.</summary>
internal enum Contender
{
    Served = 0,
    Rule = 1,
    FirstVersion = 2,
    Constant = 3,
}
