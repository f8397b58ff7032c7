; Generated from worst_case_loss.go by proof_test.go. To check it: z3 budget.smt2
; Each step must answer sat (its facts can hold), and then unsat (its claim cannot fail).
(define-fun unit () Real 0.000000001)
(define-fun up ((r Real) (x Real)) Bool (and (<= x r) (< r (+ x unit))))
(define-fun down ((r Real) (x Real)) Bool (and (<= r x) (< x (+ r unit)) (=> (<= 0 x) (<= 0 r))))
(define-fun lower ((a Real) (b Real)) Real (ite (< a b) a b))
(declare-const feeBuy Real) ; the configured fees, as shares
(declare-const feeSell Real) ; of the sale
(declare-const stop Real) ; 1 without a stop
(declare-const emergency Real) ; the emergency slippage
(declare-const gas Real) ; of one transaction
(declare-const step Real) ; the venue's increment of a quantity
(declare-const limit Real) ; the buy's limit price
(declare-const qty Real) ; the buy's quantity

; Any settings.
(define-fun settings () Bool (and (<= 0 feeBuy 1) (<= 0 feeSell 1) (<= 0 stop 1) (<= 0 emergency 1)
  (<= 0 gas) (<= 0 step) (< 0 limit)))
(define-fun kept () Real (* (- 1 stop) (- 1 emergency) (- 1 feeSell)))
(declare-const r0 Real)
(define-fun exact_r0 () Real (* limit (+ (* 1000100000 unit) feeBuy)))
(define-fun is_r0 () Bool (up r0 exact_r0))
(declare-const r1 Real)
(define-fun exact_r1 () Real (* limit (- (* 1000000000 unit) stop)))
(define-fun is_r1 () Bool (down r1 exact_r1))
(declare-const r2 Real)
(define-fun exact_r2 () Real (* r1 (- (* 1000000000 unit) emergency)))
(define-fun is_r2 () Bool (down r2 exact_r2))
(declare-const r3 Real)
(define-fun exact_r3 () Real (* r2 (- (* 1000000000 unit) feeSell)))
(define-fun is_r3 () Bool (down r3 exact_r3))
(define-fun perCoin () Real (+ (- r0 r3) (* 4 unit)))
(declare-const r4 Real)
(define-fun exact_r4 () Real (* qty (+ (- r0 r3) (* 4 unit))))
(define-fun is_r4 () Bool (up r4 exact_r4))
(declare-const r5 Real)
(define-fun exact_r5 () Real (* step (+ limit (* 1 unit))))
(define-fun is_r5 () Bool (up r5 exact_r5))
(define-fun worst () Real (+ r4 (+ (+ (+ (+ r5 gas) gas) gas) (* 4 unit))))

; A sale at the floor keeps a share of the entry price.
(define-fun lemma_kept () Bool (<= 0 kept 1))
(push) (echo "lemma_kept") (assert (and settings))
(check-sat-using qfnra) (assert (not lemma_kept)) (check-sat-using qfnra) (pop)

; perCoin, without its roundings.
(define-fun lemma_coin () Bool (>= perCoin (+ (* limit (- (+ 1.0001 feeBuy) kept)) (* 2 unit))))
(push) (echo "lemma_coin") (assert (and is_r0 is_r1 is_r2 is_r3 settings))
(check-sat-using qfnra) (assert (not lemma_coin)) (check-sat-using qfnra) (pop)

; Every coin reserves something.
(define-fun lemma_positive () Bool (> perCoin 0))
(push) (echo "lemma_positive") (assert (and lemma_coin lemma_kept settings))
(check-sat-using qfnra) (assert (not lemma_positive)) (check-sat-using qfnra) (pop)
(declare-const full Real) ; the full entry
(declare-const room Real) ; what the buy may reserve
(declare-const r6 Real)
(define-fun exact_r6 () Real (* full (+ (- r0 r3) (* 4 unit))))
(define-fun is_r6 () Bool (up r6 exact_r6))
(declare-const r7 Real)
(define-fun exact_r7 () Real (/ (- (- room (+ (+ (+ (+ r5 gas) gas) gas) (* 4 unit))) (* 1 unit)) (+ (- r0 r3) (* 4 unit))))
(define-fun is_r7 () Bool (down r7 exact_r7))
(define-fun cut () Real (ite (<= (+ r6 (+ (+ (+ (+ r5 gas) gas) gas) (* 4 unit))) room) full (lower full r7)))

; A proposal's size, an approval and the venue's step only lower the cut entry.
(define-fun sized () Bool (and (< 0 qty) (<= qty cut)))

; Rounding up keeps the order of two numbers.
(define-fun monotonic () Bool (=> (<= exact_r4 exact_r6) (<= r4 r6)))

; A sized buy's worst case is at most the room.
(define-fun claim1_size () Bool (<= worst room))
(push) (echo "claim1_size") (assert (and is_r4 is_r5 is_r6 is_r7 lemma_positive monotonic settings sized))
(check-sat-using qfnra) (assert (not claim1_size)) (check-sat-using qfnra) (pop)
(declare-const filled Real) ; the quantity of all fills of the buy
(declare-const price Real) ; their average price
(declare-const quoteFee Real) ; their fees in quote units, or in a third asset
(declare-const coinFee Real) ; their fees in coins
(declare-const entry Real) ; the entry price in the books
(declare-const r8 Real)
(define-fun exact_r8 () Real (* entry (- (* 1000000000 unit) stop)))
(define-fun is_r8 () Bool (down r8 exact_r8))
(declare-const r9 Real)
(define-fun exact_r9 () Real (* r8 (- (* 1000000000 unit) emergency)))
(define-fun is_r9 () Bool (down r9 exact_r9))
(define-fun floor () Real r9)
(define-fun cost () Real (+ (* filled price) quoteFee))
(define-fun held () Real (- filled coinFee))
(define-fun net () Real (* floor (- 1 feeSell)))
; least is a bound on net that has no rounding in it.
(define-fun least () Real (- (lower 0 (- (* 2 unit) (* price kept)))))

; The buy fills within its limit. The books round the entry price up.
(define-fun prices () Bool (and (< 0 price) (<= price limit) (<= price entry)))

; Any part of the buy fills. Its fees are at most the configured ones, in whatever asset.
(define-fun fills () Bool (and (<= 0 coinFee filled qty) (<= 0 quoteFee)
  (<= (+ quoteFee (* coinFee price)) (* filled price feeBuy))))

; A coin that is sold at the floor brings at least least.
(define-fun lemma_net () Bool (<= least net))
(push) (echo "lemma_net") (assert (and is_r8 is_r9 prices settings))
(check-sat-using qfnra) (assert (not lemma_net)) (check-sat-using qfnra) (pop)

; That is no more than it cost.
(define-fun lemma_least () Bool (<= 0 least price))
(push) (echo "lemma_least") (assert (and lemma_kept prices))
(check-sat-using qfnra) (assert (not lemma_least)) (check-sat-using qfnra) (pop)

; perCoin pays for a coin at any price within the limit, and for the margin.
(define-fun lemma_share () Bool (<= (+ (- (* price (+ 1 feeBuy)) least) (* limit 0.0001)) perCoin))
(push) (echo "lemma_share") (assert (and lemma_coin lemma_kept prices settings))
(check-sat-using qfnra) (assert (not lemma_share)) (check-sat-using qfnra) (pop)

; A fee in coins costs no more than one in quote units.
(define-fun lemma_fee () Bool (<= (- cost (* held least)) (* filled (- (* price (+ 1 feeBuy)) least))))
(push) (echo "lemma_fee") (assert (and fills lemma_least))
(check-sat-using qfnra) (assert (not lemma_fee)) (check-sat-using qfnra) (pop)

; Any fills within the limit, also partial ones, reserve no more.
(define-fun claim2_fills () Bool (<= (+ (- cost (* held least)) (* qty limit 0.0001)) (* qty perCoin)))
(push) (echo "claim2_fills") (assert (and fills lemma_fee lemma_least lemma_share settings))
(check-sat-using qfnra) (assert (not claim2_fills)) (check-sat-using qfnra) (pop)
(declare-const joined Real) ; the remainder of earlier positions, which costs nothing
(declare-const dust Real) ; the quantity that stays unsold
(declare-const proceeds Real) ; of all sales, after their fees
(declare-const rounding Real) ; what the venue and the books round away in all fills
(declare-const allGas Real) ; of the whole trade

; All but the dust is sold at or above the floor, with at most the configured fee.
(define-fun sales () Bool (>= proceeds (* (- (+ held joined) dust) net)))

; At most one step of dust, one basis point of rounding and three transactions.
(define-fun extras () Bool (and (<= 0 joined) (<= 0 dust (+ held joined)) (<= dust step) (<= rounding (* qty limit 0.0001)) (<= allGas (* 3 gas))))

; The sales, without the floor's roundings.
(define-fun lemma_sales () Bool (>= proceeds (* (- held dust) least)))
(push) (echo "lemma_sales") (assert (and extras lemma_least lemma_net sales))
(check-sat-using qfnra) (assert (not lemma_sales)) (check-sat-using qfnra) (pop)

; The dust is worth at most a step at the limit.
(define-fun lemma_dust () Bool (<= (* dust least) (* step limit)))
(push) (echo "lemma_dust") (assert (and extras lemma_least prices))
(check-sat-using qfnra) (assert (not lemma_dust)) (check-sat-using qfnra) (pop)

; Any sales at or above the floor lose no more than was reserved.
(define-fun claim3_sales () Bool (<= (+ (- cost proceeds) rounding allGas) worst))
(push) (echo "claim3_sales") (assert (and claim2_fills extras is_r4 is_r5 lemma_dust lemma_sales settings))
(check-sat-using qfnra) (assert (not claim3_sales)) (check-sat-using qfnra) (pop)
(declare-const perDay Real) ; risk.maxLossPerDay
(declare-const lostInDay Real) ; the day's loss before the buy
(declare-const total Real) ; risk.maxTotalLoss
(declare-const lostInAll Real) ; the total loss before the buy
(define-fun left () Real (lower (- perDay lostInDay) (- total lostInAll)))
(declare-const loss Real) ; of the trade

; By claims 1 and 3, the loss is at most the room.
(define-fun reserved () Bool (<= loss left))

; A loss within the room keeps both amounts.
(define-fun claim4_amounts () Bool (and (<= (+ lostInDay loss) perDay) (<= (+ lostInAll loss) total)))
(push) (echo "claim4_amounts") (assert (and reserved))
(check-sat-using qfnra) (assert (not claim4_amounts)) (check-sat-using qfnra) (pop)
(declare-const share Real) ; of the position, which some consecutive sales and their dust take away
(declare-const runDust Real) ; the dust that they leave
(declare-const runProceeds Real) ; of those sales, after their fees
(define-fun runLoss () Real (+ (- (* share cost) runProceeds) rounding allGas))

; Each sale bears its share of the cost, and is at or above the floor.
(define-fun run () Bool (and (<= 0 share 1) (<= 0 runDust dust) (<= runDust (* share (+ held joined)))
  (>= runProceeds (* (- (* share (+ held joined)) runDust) net))))

; Those sales, without the floor's roundings.
(define-fun lemma_run () Bool (>= runProceeds (- (* share held least) (* dust least))))
(push) (echo "lemma_run") (assert (and extras lemma_least lemma_net run))
(check-sat-using qfnra) (assert (not lemma_run)) (check-sat-using qfnra) (pop)

; The whole position makes no profit at the floor.
(define-fun lemma_whole () Bool (<= (* held least) cost))
(push) (echo "lemma_whole") (assert (and fills lemma_least))
(check-sat-using qfnra) (assert (not lemma_whole)) (check-sat-using qfnra) (pop)

; So a share of it loses no more than the whole.
(define-fun lemma_part () Bool (<= (- (* share cost) (* share held least)) (- cost (* held least))))
(push) (echo "lemma_part") (assert (and lemma_whole run))
(check-sat-using qfnra) (assert (not lemma_part)) (check-sat-using qfnra) (pop)

; No run of sales loses more than was reserved.
(define-fun lemma_reserve () Bool (<= runLoss worst))
(push) (echo "lemma_reserve") (assert (and claim2_fills extras is_r4 is_r5 lemma_dust lemma_part lemma_run settings))
(check-sat-using qfnra) (assert (not lemma_reserve)) (check-sat-using qfnra) (pop)

; By claim 1, the reserve has fitted into the room.
(define-fun fitted () Bool (and (<= worst left) (<= 0 lostInDay)))

; After each part, both amounts hold, also from the peak that an earlier part has set.
(define-fun claim5_parts () Bool (and (<= (+ lostInDay runLoss) perDay) (<= runLoss perDay) (<= (+ lostInAll runLoss) total)))
(push) (echo "claim5_parts") (assert (and fitted lemma_reserve))
(check-sat-using qfnra) (assert (not claim5_parts)) (check-sat-using qfnra) (pop)
