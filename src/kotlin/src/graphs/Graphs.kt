package orleansml.device.graphs

import java.io.Closeable
import java.nio.ByteBuffer
import orleansml.device.Example
import orleansml.device.WorkGate
import orleansml.device.formats.PackedTensor
import orleansml.device.formats.Weights
import orleansml.device.formats.sha256
import orleansml.device.inputs.EncodedRow

/** Runs a model's graphs for one caller at a time. Any thread may [close] it, and the next run loads them again. */
internal class Graphs(val manifest: Manifest, private val threads: Int) : Closeable {
    private val sessions = mutableMapOf<GraphKind, GraphSession>()
    private val inputs = mutableMapOf<GraphKind, List<String>>()
    private val features = mutableMapOf<List<Any>, EncodedRow>()
    private var featureBytes = 0L

    /** @throws UnsupportedModelException if the runtime cannot load what a run needs. */
    fun requireLoadable(kind: GraphKind) {
        if (manifest.hasFeatures) inputsOf(GraphKind.FEATURES)
        inputsOf(kind)
    }

    /** Runs a batch in parts of equal shapes. [consume] gets each part's positions in the batch, and its outputs. */
    suspend fun run(
        kind: GraphKind,
        weights: Weights,
        batch: List<EncodedRow>,
        consume: (List<Int>, Map<String, Output>) -> Unit,
    ) {
        val rows = if (manifest.hasFeatures && kind != GraphKind.FEATURES) withFeatures(batch) else batch
        val names = inputsOf(kind) - weights.keys
        for (part in rows.indices.groupBy { row -> names.map { rows[row].getValue(it).shape } }.values) {
            WorkGate.checkOccasionally()
            val outputs = NativeRuntime.cancellable { options ->
                synchronized(this) { load(kind).run(weights, rows.slice(part), options) }
            }
            consume(part, outputs)
        }
    }

    /** Returns the outputs of the inference graph for the examples at [indices]. */
    suspend fun predict(weights: Weights, examples: List<Example>, indices: Iterable<Int>): List<Map<String, Any>> =
        indices.chunked(PREDICTION_BATCH).flatMap { batch ->
            val predictions = List(batch.size) { mutableMapOf<String, Any>() }
            val rows = batch.map { manifest.encoder.forPrediction(examples[it], it) }
            run(GraphKind.INFERENCE, weights, rows) { part, outputs ->
                for ((name, output) in outputs) {
                    for ((position, value) in part.zip(output.perExample())) predictions[position][name] = value
                }
            }
            predictions
        }

    @Synchronized
    override fun close() {
        for (session in sessions.values) session.close()
        sessions.clear()
    }

    @Synchronized
    private fun inputsOf(kind: GraphKind): List<String> = inputs.getOrPut(kind) { load(kind).inputs }

    private fun load(kind: GraphKind): GraphSession = sessions.getOrPut(kind) {
        // Each session but the encoder's holds its own copy of the same frozen weights.
        if (kind != GraphKind.FEATURES) {
            for (other in sessions.keys - GraphKind.FEATURES) sessions.remove(other)?.close()
        }
        GraphSession(manifest, kind, threads)
    }

    /** Features are cached by content, so that the app may change its examples between calls. */
    private suspend fun withFeatures(rows: List<EncodedRow>): List<EncodedRow> {
        val keys = rows.map { row -> inputsOf(GraphKind.FEATURES).map { contentOf(row.getValue(it)) } }
        val found = keys.map { features[it].orEmpty().toMutableMap() }
        val missing = rows.indices.filter { found[it].isEmpty() }
        run(GraphKind.FEATURES, emptyMap(), rows.slice(missing)) { part, outputs ->
            for ((name, output) in outputs) {
                val cells = PackedTensor.ofFloats(output.floats(), output.shape).rows()
                for ((position, cell) in part.zip(cells)) found[missing[position]][name] = cell
            }
        }

        for (row in missing) {
            featureBytes += FEATURE_OVERHEAD_BYTES + found[row].values.sumOf { it.bytes.size }
            if (featureBytes <= MAX_FEATURE_BYTES) features[keys[row]] = found[row]
        }
        return rows.zip(found) { row, added -> row + added }
    }

    private fun contentOf(cell: PackedTensor): Any =
        Triple(cell.shape, ByteBuffer.wrap(sha256(cell.bytes)), cell.strings)

    private companion object {
        const val PREDICTION_BATCH = 16

        // An Android app's heap can be limited to 128 MB.
        const val MAX_FEATURE_BYTES = 16 shl 20
        const val FEATURE_OVERHEAD_BYTES = 512
    }
}
